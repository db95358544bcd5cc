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
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One run of {@code quorate rotate-password}. Each run reads how far the rotation has come, and goes as far as it can.
 *
 * <p>The nodes switch before the channels. From then on, every channel that a recovery sets up gets the new password,
 * and the leader can switch the other channels under its own locks, without being sent a password.
 *
 * <p>A cancelled rotation takes the same steps towards the earlier password.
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
            RotationSurvey survey = new RotationSurvey(files, nodes, servers, options.current());
            if (files.pendingPassword().isEmpty()) {
                List<ServerAccount> fleet = survey.read();
                Delay.throwIfAny(fleet.stream()
                        .filter(server -> server.server().isPrimary())
                        .flatMap(server -> server.acceptsStatements().objection().stream())
                        .toList());
                printPlan(fleet, survey.downServers());
                if (!consent.getAsBoolean()) {
                    return Outcome.INCOMPLETE;
                }
                files.begin();
            }
            Secret password = files.pendingPassword().orElseThrow();
            servers.addKnownPassword(password);
            files.replacedPassword().ifPresent(servers::addKnownPassword);
            return files.isCancelled() ? goBack(servers, survey) : rotate(servers, survey, password);
        } catch (Delay delay) {
            boolean hasBegun = files.pendingPassword().isPresent();
            print((hasBegun
                            ? "\nThe " + work() + " is not complete:\n"
                            : "The rotation cannot begin, and nothing was changed:\n")
                    + delay.getMessage() + "\nRemove the cause, and run the same command again."
                    + (hasBegun && !files.isCancelled() ? " Or add --cancel to return to the old password." : ""));
            return Outcome.INCOMPLETE;
        }
    }

    /** Returns to the password that the nodes had before the rotation. */
    public Outcome cancel(MySqlSettings settings, Accounts.Account administrator)
            throws IOException, InterruptedException {
        Secret password = files.pendingPassword().orElse(null);
        if (password == null) {
            print("No rotation of the " + account.label() + " password has begun, so there is nothing to cancel.");
            return Outcome.READY;
        }
        if (files.replacedPassword().isEmpty() && options.current().password().equals(password)) {
            throw new IllegalArgumentException(
                    "the set-up folder no longer has the old password; complete the rotation without --cancel");
        }
        files.cancel();
        return run(settings, administrator, () -> false);
    }

    private Outcome goBack(RotationServers servers, RotationSurvey survey)
            throws Delay, IOException, InterruptedException {
        Secret old = survey.wantedPassword().orElseThrow();
        List<ServerAccount> fleet = survey.read();
        if (files.replacedPassword().isPresent() || fleet.stream().anyMatch(server -> server.refuses(old))) {
            return rotate(servers, survey, old);
        }
        // No node or channel has had the new password. A replica that is behind gets its addition and its removal.
        servers.change(fleet, server -> server.dropStatements(old));
        files.end();
        print("The rotation is cancelled. The account has only its old password.");
        return Outcome.READY;
    }

    private String work() {
        return files.isCancelled() ? "cancellation" : "rotation";
    }

    /** What the messages call the password that is to remain. */
    private String wanted() {
        return files.isCancelled() ? "the old password" : "the new password";
    }

    private void printPlan(List<ServerAccount> fleet, List<InstanceKey> down) {
        List<String> names = fleet.stream()
                .filter(server -> !server.accounts().isEmpty())
                .map(server -> server.key().toString())
                .toList();
        print("The account " + options.current().user() + " gets a new, generated password on "
                + String.join(", ", names) + ".");
        if (!down.isEmpty()) {
            print("Servers that are down get it in a later run: " + names(down) + ".");
        }
        fleet.stream()
                .filter(server -> server.refuses(options.current().password()))
                .forEach(server -> print("On " + server.key()
                        + ", its password is not the configured one. That password is replaced too."));
        print("The old password works until every node" + (account == MySqlAccount.REPLICATION ? " and replica" : "")
                + " uses the new one. Any other program that uses this account then needs the new password.");
    }

    private Outcome rotate(RotationServers servers, RotationSurvey survey, Secret password)
            throws Delay, IOException, InterruptedException {
        if (options.current().password().equals(password)) {
            readmitReturnedServers(servers, survey, password);
        }
        servers.change(survey.read(), server -> server.addStatements(password));
        for (ServerAccount server : surveyAccepting(survey, password)) {
            servers.verifyLogin(server, password);
        }
        print("Every server " + (survey.downServers().isEmpty() ? "" : "that is up ") + "accepts " + wanted() + ".");

        if (!files.isCancelled() && !options.current().password().equals(password)) {
            files.keepReplacedPassword(options.current().password());
        }
        files.giveToNodes(password).replacementNotice().forEach(this::print);
        List<String> outdatedNodes = nodesWithout(password);
        if (!outdatedNodes.isEmpty()) {
            printCopyCommands(outdatedNodes);
            return Outcome.INCOMPLETE;
        }
        print("Every node uses " + wanted() + ".");

        switchChannels(servers, surveyAccepting(survey, password), password, _ -> true);

        if (account == MySqlAccount.REPLICATION && !options.ignoresUnknownReplicas()) {
            awaitOnlyKnownReplicas(survey, password);
        }

        // Switching takes a while, so the evidence for the last step is gathered again.
        Delay.throwIfAny(nodesWithout(password));
        List<ServerAccount> fleet = surveyAccepting(survey, password);
        requireChannelsSwitched(fleet, password);
        servers.change(fleet, server -> server.dropStatements(password));
        Delay.throwIfAny(survey.read().stream()
                .filter(server -> !server.hasOnly(password))
                .map(server -> server.key() + " still has another password")
                .toList());
        if (!survey.downServers().isEmpty()) {
            print("Every server that is up accepts only " + wanted() + ". Run the same command again when "
                    + names(survey.downServers())
                    + " can be reached. If a server is retired, remove it with quorate-client forget first.");
            return Outcome.INCOMPLETE;
        }
        print("Every server accepts only " + wanted() + ". The " + work() + " is complete.");
        files.end();
        return Outcome.READY;
    }

    /** A server that was down when the others lost their other password cannot get the change by itself. */
    private void readmitReturnedServers(RotationServers servers, RotationSurvey survey, Secret password)
            throws Delay, IOException, InterruptedException {
        if (!nodesWithout(password).isEmpty()) {
            return;
        }
        List<ServerAccount> fleet = survey.read();
        switchChannels(servers, fleet, password, source -> source.hasOnly(password));
        if (account == MySqlAccount.MONITORING) {
            for (ServerAccount server : fleet) {
                // The nodes cannot log in to start or repoint it.
                if (server.server().isUnreachable() && !server.isReplicating()) {
                    servers.changeWithoutLogging(server.server(), current -> current.addStatements(password));
                }
            }
        }
    }

    private List<ServerAccount> surveyAccepting(RotationSurvey survey, Secret password)
            throws Delay, IOException, InterruptedException {
        List<ServerAccount> fleet = survey.read();
        String wanted = wanted();
        Delay.throwIfAny(fleet.stream()
                .filter(server -> server.refuses(password))
                .map(server -> server.key() + " does not have " + wanted)
                .toList());
        return fleet;
    }

    private static String names(List<InstanceKey> servers) {
        return servers.stream().map(InstanceKey::toString).collect(Collectors.joining(", "));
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
        print("\nCopy " + wanted() + " to the nodes and reload them. Then run the same command again.\n");
        for (String node : files.folder().nodes()) {
            String login = "root@" + node;
            print("  scp " + ShellWord.of(files.passwordFile(node)) + " " + ShellWord.of(login + ":/etc/quorate/")
                    + " && ssh " + ShellWord.of(login) + " systemctl reload quorate");
        }
    }

    private void switchChannels(
            RotationServers servers, List<ServerAccount> fleet, Secret password, Predicate<ServerAccount> ofSource)
            throws Delay, IOException, InterruptedException {
        for (ServerAccount server : fleet) {
            for (Channel channel : server.channels()) {
                ServerAccount source = channel.source().isEmpty()
                        ? server
                        : RotationSurvey.sourceOf(fleet, server, channel).orElseThrow();
                if (hasPassword(server, channel, password) || !ofSource.test(source)) {
                    continue;
                }
                if (channel.source().isEmpty()) {
                    servers.storeInIdleChannel(server, channel.name(), password);
                } else {
                    switchRunningChannel(server.key(), source.key());
                    print(server.key() + " replicates with " + wanted() + ".");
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
                    obstacles.add(server.key() + " has a channel without " + wanted());
                } else if (!channel.isRunning() && channel.source().isPresent()) {
                    obstacles.add(server.key()
                            + " does not replicate, so its password is unproven; see quorate-client status");
                }
            }
        }
        Delay.throwIfAny(obstacles);
    }

    /** Waits, because a source can list a replica's former connection for a while. */
    private void awaitOnlyKnownReplicas(RotationSurvey survey, Secret password)
            throws Delay, IOException, InterruptedException {
        CallDeadline deadline = CallDeadline.in(options.replicaWait());
        while (true) {
            List<ServerAccount> fleet = surveyAccepting(survey, password);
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
                        + ". Discover the others, or give them " + wanted() + " and add --ignore-unknown-replicas");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void print(String text) {
        out.println(text);
        out.flush();
    }
}
