package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Rejoin.RejoinServers;
import io.quorate.model.ChannelSetup;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The channel with which a server rejoins. A server keeps the settings of its own channel. Only a server without one
 * takes the name and the connection options of a sibling.
 *
 * @param namesToStop the channels that may be running on the server
 * @param steps give the stopped channel its options and its account
 */
public record RejoinChannel(String name, List<String> namesToStop, List<Step> steps) {

    /** For a server that keeps its data. */
    static RejoinChannel of(RejoinServers pair, Optional<Replica> sibling, PlanContext planContext) {
        Instance server = pair.rejoiningServer();
        if (planContext.ownChannel().isPresent() && server.channels().size() <= 1) {
            // An interrupted copy may have left the donor's channel.
            return afterCopy(server.key(), server, pair.successor(), sibling, planContext);
        }
        String name = server.channel()
                .or(() -> sibling.map(Replica::channel))
                .map(ReplicationChannel::name)
                .orElse("");
        Optional<ReplicationChannel> own =
                server.channel().filter(channel -> !channel.user().isEmpty());
        // For the same user, the password of a running sibling is more likely to be the current one.
        boolean keepsAccount = own.filter(channel -> !channel.isDenied()
                        && !server.losesAccountOnStop(name)
                        && sibling.filter(other -> other.channel().user().equals(channel.user()))
                                .isEmpty())
                .isPresent();
        List<Step> steps = new ArrayList<>();
        if (!keepsAccount && sibling.isPresent()) {
            steps.add(copyAccount(server.key(), name, sibling.get(), /* copiesOptions= */ own.isEmpty()));
        } else if (!keepsAccount && server.replicationCredentialsAvailable()) {
            steps.add(new ChannelStep.RenewAccount(
                    server.key(), name, server.channels().isEmpty() && lacksTls(pair.successor())));
        }
        return new RejoinChannel(name, List.of(name), steps);
    }

    /**
     * @param donor the server whose channels the copy has brought, or the copied server itself. A channel from outside the
     *     cluster is then an operator's, because a donor has no such channel
     */
    public static RejoinChannel afterCopy(
            InstanceKey server,
            Instance donor,
            Instance successor,
            Optional<Replica> sibling,
            PlanContext planContext) {
        Optional<ChannelSetup> own = planContext.ownChannel();
        Optional<Replica> model = sibling.or(() -> Replica.of(successor).value());
        String name = own.map(ChannelSetup::name)
                .or(() -> model.map(replica -> replica.channel().name()))
                .orElse("");
        Step account = model.isPresent()
                ? copyAccount(server, name, model.get(), /* copiesOptions= */ own.isEmpty())
                : new ChannelStep.RenewAccount(server, name, own.isEmpty() && lacksTls(successor));
        List<String> names = Stream.concat(
                        donor.channels().stream()
                                .filter(channel ->
                                        planContext.member(channel.source()).isPresent())
                                .map(ReplicationChannel::name),
                        Stream.of(name))
                .distinct()
                .toList();
        return new RejoinChannel(name, names, List.of(new ChannelStep.ReplaceChannels(server, names, own), account));
    }

    private static Step copyAccount(InstanceKey server, String channel, Replica model, boolean copiesOptions) {
        return new Step.CopyAccount(
                server, channel, model.key(), model.channel().name(), copiesOptions);
    }

    /** From MariaDB 11.4 on, a new channel requires TLS by default. */
    private static boolean lacksTls(Instance successor) {
        return successor
                .settings()
                .value("have_ssl")
                .filter(value -> !value.equals("YES"))
                .isPresent();
    }
}
