package io.quorate.config.keys;

import java.time.temporal.ChronoUnit;
import java.util.List;

/** Keys for orchestrator-agent, which Quorate does not support. */
public final class AgentKeys {

    static final Area AREA = new Area("Agents on the database hosts");

    public static final Key<Boolean> SERVE_AGENTS_HTTP = AREA.flag("ServeAgentsHttp", false)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Listen for agents.");
    public static final Key<String> AGENTS_SERVER_PORT = AREA.text("AgentsServerPort", ":3001")
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Address for agents, `[host]:port`.");
    public static final Key<Boolean> AGENTS_USE_SSL = AREA.flag("AgentsUseSSL", false)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Use HTTPS to and from agents.");
    public static final Key<Boolean> AGENTS_USE_MUTUAL_TLS = AREA.flag("AgentsUseMutualTLS", false)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Require client certificates from agents.");
    public static final Key<Boolean> AGENT_SSL_SKIP_VERIFY = AREA.flag("AgentSSLSkipVerify", false)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Accept any certificate of an agent.");
    public static final Key<String> AGENT_SSL_PRIVATE_KEY_FILE = AREA.text("AgentSSLPrivateKeyFile")
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Private key of the agent listener (PEM).");
    public static final Key<String> AGENT_SSL_CERT_FILE = AREA.text("AgentSSLCertFile")
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Certificate of the agent listener (PEM).");
    public static final Key<String> AGENT_SSL_CA_FILE = AREA.text("AgentSSLCAFile")
            .unsupported(Status.Unsupported.AGENTS)
            .doc("CA certificates that verify agents (PEM).");
    public static final Key<List<String>> AGENT_SSL_VALID_OUS = AREA.textList("AgentSSLValidOUs")
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Organizational units that an agent's certificate may carry.");
    public static final Key<Integer> AGENT_POLL_MINUTES = AREA.nonNegativeInteger("AgentPollMinutes", 60)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Poll interval for agents.");
    public static final Key<Integer> UNSEEN_AGENT_FORGET_HOURS = AREA.nonNegativeInteger("UnseenAgentForgetHours", 6)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("An unreachable agent is forgotten after this time.");
    public static final Key<Integer> STALE_SEED_FAIL_MINUTES = AREA.nonNegativeInteger("StaleSeedFailMinutes", 60)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("A seed (a data copy between agents) that makes no progress fails after this time.");
    public static final Key<Integer> SEED_ACCEPTABLE_BYTES_DIFF = AREA.integer("SeedAcceptableBytesDiff", 8192)
            .noEffect("orchestrator ignores it too.")
            .doc("Accepted size difference, in bytes, between the original data and its copy (the seed).");
    public static final Key<Integer> SEED_WAIT_SECONDS_BEFORE_SEND = AREA.integer("SeedWaitSecondsBeforeSend", 2)
            .withUnit(ChronoUnit.SECONDS)
            .unsupported(Status.Unsupported.AGENTS)
            .doc("Delay between starting the agent that receives a seed and starting the agent that sends" + " it.");

    private AgentKeys() {}
}
