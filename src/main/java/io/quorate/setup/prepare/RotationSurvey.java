package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.Verdict;
import io.quorate.setup.MySqlAccount;
import io.quorate.setup.RotationFiles;
import io.quorate.setup.RunningNodes;
import io.quorate.setup.RunningNodes.KnownServer;
import io.quorate.setup.prepare.PasswordRotation.Delay;
import io.quorate.setup.prepare.ServerAccount.Channel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the servers that the nodes know, and decides whether a rotation can go on. */
final class RotationSurvey {

    private final RotationFiles files;
    private final RunningNodes nodes;
    private final RotationServers servers;
    private final Accounts.Account configured;
    private List<KnownServer> down = List.of();

    RotationSurvey(RotationFiles files, RunningNodes nodes, RotationServers servers, Accounts.Account configured) {
        this.files = files;
        this.nodes = nodes;
        this.servers = servers;
        this.configured = configured;
    }

    /** Returns the servers that are up. */
    List<ServerAccount> read() throws Delay, IOException, InterruptedException {
        List<KnownServer> known;
        Set<InstanceKey> fenced;
        try {
            known = nodes.servers();
            fenced = nodes.fencedServers();
            Delay.throwIfAny(nodes.unsettled());
        } catch (IOException e) {
            throw new Delay(String.valueOf(e.getMessage()));
        }
        List<ServerAccount> fleet = servers.read(known);
        down = known.stream().filter(server -> servers.isDown(server.key())).toList();

        List<String> obstacles = new ArrayList<>();
        for (KnownServer server : down) {
            mayGoOnWithout(server, fenced.contains(server.key()), fleet)
                    .objection()
                    .ifPresent(obstacles::add);
        }
        Delay.throwIfAny(obstacles);
        if (fleet.stream().allMatch(server -> server.accounts().isEmpty())) {
            obstacles.add("The nodes know no server that has the account " + configured.user()
                    + "; discover the clusters first");
        }
        List<Secret> added = Stream.concat(files.pendingPassword().stream(), wantedPassword().stream())
                .toList();
        for (ServerAccount server : fleet) {
            boolean locksOutNodes = files.account() == MySqlAccount.MONITORING
                    && !mustNodesSwitch()
                    && server.refuses(configured.password());
            if (fenced.contains(server.key()) && !locksOutNodes) {
                obstacles.add(server.key() + " is fenced; rejoin, rebuild or forget it");
            }
            obstacles.addAll(server.obstacles(added));
            if (files.account() == MySqlAccount.MONITORING && !server.channels().isEmpty()) {
                obstacles.add(server.key()
                        + " replicates with the monitoring account; change its channel to ReplicationUser");
            }
            server.channels().stream()
                    .filter(channel -> channel.source().isPresent()
                            && sourceOf(fleet, server, channel).isEmpty())
                    .forEach(
                            channel -> obstacles.add(
                                    server.key() + " replicates from "
                                            + channel.source().orElseThrow()
                                            + ", which is down or unknown to the nodes; start or discover it, or relocate the replica"));
        }
        Delay.throwIfAny(obstacles);
        return fleet;
    }

    /** The servers that the latest {@link #read} has left out. */
    List<InstanceKey> downServers() {
        return down.stream().map(KnownServer::key).toList();
    }

    /** The channel's source, if it is up and the nodes know it. */
    static Optional<ServerAccount> sourceOf(List<ServerAccount> fleet, ServerAccount replica, Channel channel) {
        return (replica.sourceCount() == 1 ? replica.server().source() : channel.source())
                .flatMap(source -> fleet.stream()
                        .filter(server -> server.key().equals(source))
                        .findFirst());
    }

    /** The password that is to remain; empty before a rotation has begun. */
    Optional<Secret> wantedPassword() throws IOException {
        return files.isCancelled()
                ? Optional.of(files.replacedPassword().orElseGet(configured::password))
                : files.pendingPassword();
    }

    private boolean mustNodesSwitch() throws IOException {
        return !wantedPassword().equals(Optional.of(configured.password()));
    }

    /** A server that is down gets the change from its primary's binary log. */
    private Verdict mayGoOnWithout(KnownServer server, boolean isFenced, List<ServerAccount> fleet) throws IOException {
        String remedy = ". Start it, or if it is retired, remove it with quorate-client forget";
        if (!isFenced
                && fleet.stream()
                        .noneMatch(other -> other.server().cluster().equals(server.cluster())
                                && other.server().isPrimary()
                                && other.isWritable())) {
            return Verdict.refused(server.key() + " is down, and its cluster has no writable primary" + remedy);
        }
        return isFenced && mustNodesSwitch() && files.account() == MySqlAccount.MONITORING
                ? Verdict.refused(server.key()
                        + " is a former primary and is down. With another password, the nodes could not log in to keep it read-only when it returns"
                        + remedy)
                : Verdict.allowed();
    }
}
