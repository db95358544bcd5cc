package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.text;
import static io.quorate.config.catalogue.Draft.texts;

import java.time.temporal.ChronoUnit;
import java.util.List;

/** The optional agent program on the database hosts. */
final class AgentKeys {

    static final List<Key> KEYS = List.of(
            flag("ServeAgentsHttp", false).restart().notYet().says("Listen for agents."),
            text("AgentsServerPort", ":3001").restart().notYet().says("Address for agents, `[host]:port`."),
            flag("AgentsUseSSL", false).restart().notYet().says("Use HTTPS to and from agents."),
            flag("AgentsUseMutualTLS", false).restart().notYet().says("Require client certificates from agents."),
            flag("AgentSSLSkipVerify", false).restart().notYet().says("Accept any certificate of an agent."),
            text("AgentSSLPrivateKeyFile").restart().notYet().says("Private key of the agent listener (PEM)."),
            text("AgentSSLCertFile").restart().notYet().says("Certificate of the agent listener (PEM)."),
            text("AgentSSLCAFile").restart().notYet().says("CA certificates that verify agents (PEM)."),
            texts("AgentSSLValidOUs").restart().notYet().says("Organizational units of agents' certificates."),
            count("AgentPollMinutes", 60).notYet().says("Poll interval for agents."),
            count("UnseenAgentForgetHours", 6).notYet().says("An unreachable agent is forgotten after this time."),
            count("StaleSeedFailMinutes", 60).notYet().says("A seed without progress fails after this time."),
            integer("SeedAcceptableBytesDiff", 8192)
                    .noMeaning("Nothing ever read it.")
                    .says("Size difference accepted after a seed."),
            integer("SeedWaitSecondsBeforeSend", 2)
                    .in(ChronoUnit.SECONDS)
                    .notYet()
                    .says("Delay between starting a seed's receiver and its sender."));

    private AgentKeys() {}
}
