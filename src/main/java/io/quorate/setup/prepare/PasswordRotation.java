package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.base.text.ShellWord;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import io.quorate.setup.MySqlAccount;
import io.quorate.setup.RotationFiles;
import io.quorate.setup.RunningNodes;
import io.quorate.setup.prepare.Preparation.Outcome;
import io.quorate.setup.prepare.ServerAccount.Channel;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * One run of {@code quorate rotate-password}. Each run reads how far the rotation has come, and goes as far as it can.
 *
 * <p>The nodes switch before the channels. From then on, every channel that a recovery sets up gets the new password,
 * and the leader can switch the other channels under its own locks, without being sent a password.
 */
public final class PasswordRotation {

    /**
     * @param current the configured user and password
     * @param replicaWait how long to wait for the replicas of one cluster to apply a change
     * @param allowsPause whether commits may wait while a replica reconnects
     */
    public record Options(
            Accounts.Account current,
            Optional<Goal.Ssh> ssh,
            Duration replicaWait,
            boolean allowsPause,
            boolean ignoresUnknownReplicas) {}

    /** Ends the run. A later run continues once the reasons are gone. */
    static final class Delay extends Exception {
        private static final long serialVersionUID = 1;

        Delay(String reason) {
            this(List.of(reason));
        }

        Delay(List<String> reasons) {
            super("  - "
                    + String.join(
                            "\n  - ",
                            reasons.stream().map(Printable::escapeLine).toList()));
        }

        static void throwIfAny(List<String> reasons) throws Delay {
            if (!reasons.isEmpty()) {
                throw new Delay(reasons);
            }
        }
    }

    private static final long POLL_MILLIS = 1000;

    private final RotationFiles files;
    private final MySqlAccount account;
    private final RunningNodes nodes;
    private final Options options;
    private final PrintWriter out;

    public PasswordRotation(RotationFiles files, RunningNodes nodes, Options options, PrintWriter out) {
        this.files = files;
        this.account = files.account();
        this.nodes = nodes;
        this.options = options;
        this.out = out;
    }

    /** @param consent asked before a new rotation begins */
    public Outcome run(MySqlSettings settings, Accounts.Account administrator, BooleanSupplier consent)
            throws IOException, InterruptedException {
        try (AdminSessions sessions = new AdminSessions(settings, administrator, options.ssh())) {
            RotationServers servers = new RotationServers(sessions, options);

            Optional<Secret> pending = files.pendingPassword();
            if (pending.isEmpty()) {
                printPlan(survey(servers, pending));
                if (!consent.getAsBoolean()) {
                    return Outcome.INCOMPLETE;
                }
            }
            Secret password = pending.isPresent() ? pending.get() : files.begin();
            servers.addKnownPassword(password);
            return rotate(servers, password);
        } catch (Delay delay) {
            boolean hasBegun = files.pendingPassword().isPresent();
            print((hasBegun
                            ? "\nThe rotation is not complete:\n"
                            : "The rotation cannot begin, and nothing was changed:\n")
                    + delay.getMessage() + "\nRemove the cause, and run the same command again.");
            return Outcome.INCOMPLETE;
        }
    }

    private void printPlan(List<ServerAccount> fleet) {
        List<String> names = fleet.stream()
                .filter(server -> !server.accounts().isEmpty())
                .map(server -> server.key().toString())
                .toList();
        print("The account " + options.current().user() + " gets a new, generated password on "
                + String.join(", ", names) + ".");
        fleet.stream()
                .filter(server ->
                        !server.addStatements(options.current().password()).isEmpty())
                .forEach(server -> print("On " + server.key()
                        + ", its password is not the configured one. That password is replaced too."));
        print("The old password works until every node" + (account == MySqlAccount.REPLICATION ? " and replica" : "")
                + " uses the new one. Any other program that uses this account then needs the new password.");
    }

    private Outcome rotate(RotationServers servers, Secret password) throws Delay, IOException, InterruptedException {
        servers.change(survey(servers, Optional.of(password)), server -> server.addStatements(password));
        List<ServerAccount> fleet = surveyAccepting(servers, password);
        for (ServerAccount server : fleet) {
            servers.verifyLogin(server, password);
        }
        print("Every server accepts the new password.");

        files.giveToNodes(password).replacementNotice().forEach(this::print);
        List<String> outdatedNodes = nodesWithout(password);
        if (!outdatedNodes.isEmpty()) {
            printCopyCommands(outdatedNodes);
            return Outcome.INCOMPLETE;
        }
        print("Every node uses the new password.");

        switchChannels(servers, surveyAccepting(servers, password), password);

        if (account == MySqlAccount.REPLICATION && !options.ignoresUnknownReplicas()) {
            awaitOnlyKnownReplicas(servers, password);
        }

        // Switching takes a while, so the evidence for the last step is gathered again.
        Delay.throwIfAny(nodesWithout(password));
        fleet = surveyAccepting(servers, password);
        requireChannelsSwitched(fleet, password);
        servers.change(fleet, server -> server.dropStatements(password));
        Delay.throwIfAny(survey(servers, Optional.of(password)).stream()
                .filter(server -> !server.hasOnly(password))
                .map(server -> server.key() + " still has another password")
                .toList());
        files.end();
        print("No server accepts the old password any more. The rotation is complete.");
        return Outcome.READY;
    }

    /** Reads every server that the nodes know. */
    private List<ServerAccount> survey(RotationServers servers, Optional<Secret> password)
            throws Delay, InterruptedException {
        List<ServerAccount> fleet;
        try {
            List<RunningNodes.KnownServer> known = nodes.servers();
            Delay.throwIfAny(nodes.unsettled(known));
            fleet = servers.read(known);
        } catch (IOException e) {
            throw new Delay(String.valueOf(e.getMessage()));
        }
        List<String> obstacles = new ArrayList<>();
        if (fleet.stream().allMatch(server -> server.accounts().isEmpty())) {
            obstacles.add("The nodes know no server that has the account "
                    + options.current().user() + "; discover the clusters first");
        }
        for (ServerAccount server : fleet) {
            obstacles.addAll(server.obstacles(password));
            if (account == MySqlAccount.MONITORING && !server.channels().isEmpty()) {
                obstacles.add(server.key()
                        + " replicates with the monitoring account; change its channel to ReplicationUser");
            }
            server.channels().stream()
                    .filter(channel -> channel.source().isPresent()
                            && knownSource(fleet, server, channel).isEmpty())
                    .forEach(channel -> obstacles.add(server.key() + " replicates from "
                            + channel.source().orElseThrow()
                            + ", which the nodes do not know by that name; discover or reattach it"));
        }
        Delay.throwIfAny(obstacles);
        return fleet;
    }

    private List<ServerAccount> surveyAccepting(RotationServers servers, Secret password)
            throws Delay, InterruptedException {
        List<ServerAccount> fleet = survey(servers, Optional.of(password));
        Delay.throwIfAny(fleet.stream()
                .filter(server -> !server.addStatements(password).isEmpty())
                .map(server -> server.key() + " does not have the new password")
                .toList());
        return fleet;
    }

    /** The channel's source, under the name by which the nodes know it. */
    private static Optional<InstanceKey> knownSource(
            List<ServerAccount> fleet, ServerAccount replica, Channel channel) {
        return (replica.sourceCount() == 1 ? replica.server().source() : channel.source())
                .filter(source -> fleet.stream().anyMatch(server -> server.key().equals(source)));
    }

    private List<String> nodesWithout(Secret password) throws Delay, InterruptedException {
        try {
            return nodes.nodesWithout(account, password);
        } catch (IOException e) {
            throw new Delay(String.valueOf(e.getMessage()));
        }
    }

    private void printCopyCommands(List<String> outdatedNodes) {
        print("\nBoth passwords work until the nodes have switched:\n  - " + String.join("\n  - ", outdatedNodes));
        print("\nCopy the new password to the nodes and reload them. Then run the same command again.\n");
        for (String node : files.folder().nodes()) {
            String login = "root@" + node;
            print("  scp " + ShellWord.of(files.passwordFile(node)) + " " + ShellWord.of(login + ":/etc/quorate/")
                    + " && ssh " + ShellWord.of(login) + " systemctl reload quorate");
        }
    }

    private void switchChannels(RotationServers servers, List<ServerAccount> fleet, Secret password)
            throws Delay, IOException, InterruptedException {
        for (ServerAccount server : fleet) {
            for (Channel channel : server.channels()) {
                if (hasPassword(server, channel, password)) {
                    continue;
                }
                if (channel.source().isEmpty()) {
                    servers.storeInIdleChannel(server, channel.name(), password);
                } else {
                    switchRunningChannel(
                            server.key(), knownSource(fleet, server, channel).orElseThrow());
                    print(server.key() + " replicates with the new password.");
                }
                files.addSwitchedChannel(entry(server, channel));
            }
        }
    }

    /** A failure ends the run, so that at most one replica is disconnected. */
    private void switchRunningChannel(InstanceKey replica, InstanceKey source) throws Delay, InterruptedException {
        try {
            nodes.setReplicationPassword(replica, source, options.allowsPause());
        } catch (IOException e) {
            throw new Delay(replica + " has not switched: " + e.getMessage());
        }
    }

    private boolean hasPassword(ServerAccount server, Channel channel, Secret password) throws IOException {
        return channel.password().isPresent()
                ? channel.password().get().equals(password)
                : files.switchedChannels().contains(entry(server, channel));
    }

    private static String entry(ServerAccount server, Channel channel) {
        return server.key() + " '" + Printable.escapeLine(channel.name()) + "'";
    }

    private void requireChannelsSwitched(List<ServerAccount> fleet, Secret password) throws Delay, IOException {
        List<String> obstacles = new ArrayList<>();
        for (ServerAccount server : fleet) {
            for (Channel channel : server.channels()) {
                if (!hasPassword(server, channel, password)) {
                    obstacles.add(server.key() + " has a channel without the new password");
                } else if (!channel.isRunning() && channel.source().isPresent()) {
                    obstacles.add(server.key()
                            + " does not replicate, so its new password is unproven; see quorate-client status");
                }
            }
        }
        Delay.throwIfAny(obstacles);
    }

    /** Waits, because a source can list a replica's former connection for a while. */
    private void awaitOnlyKnownReplicas(RotationServers servers, Secret password)
            throws Delay, IOException, InterruptedException {
        CallDeadline deadline = CallDeadline.in(options.replicaWait());
        while (true) {
            List<ServerAccount> fleet = surveyAccepting(servers, password);
            requireChannelsSwitched(fleet, password);
            long channels = fleet.stream()
                    .flatMap(server -> server.channels().stream())
                    .filter(Channel::isRunning)
                    .count();
            List<String> readers = fleet.stream()
                    .flatMap(server -> server.binlogReaders().stream().map(reader -> reader + " from " + server.key()))
                    .toList();
            if (readers.size() <= channels) {
                return;
            }
            if (deadline.isExpired()) {
                throw new Delay(readers.size() + " clients read binary logs with this account ("
                        + String.join(", ", readers) + "), but the nodes know only " + channels
                        + ". Discover the others, or give them the new password and add --ignore-unknown-replicas");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void print(String text) {
        out.println(text);
        out.flush();
    }
}
