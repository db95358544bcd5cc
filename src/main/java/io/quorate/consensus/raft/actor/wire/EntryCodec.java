package io.quorate.consensus.raft.actor.wire;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes entries, configurations and snapshot metadata, in the same format on disk and on the network. A list of
 * entries has its own CRC-32C, which is verified each time the list is decoded.
 */
public final class EntryCodec {

    private static final byte COMMAND = 1;
    private static final byte NO_OP = 2;
    private static final byte MEMBERSHIP = 3;

    private EntryCodec() {}

    public static void putEntries(BinaryOut out, List<Entry> entries) {
        int start = out.size();
        out.putInt(entries.size());
        entries.forEach(entry -> putEntry(out, entry));
        out.putChecksumFrom(start);
    }

    public static List<Entry> getEntries(BinaryIn in) {
        int start = in.position();
        int count = in.getCount(/* minBytesEach= */ 25);
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(getEntry(in));
        }
        in.verifyChecksumFrom(start);
        return entries;
    }

    private static void putEntry(BinaryOut out, Entry entry) {
        out.putLong(entry.index()).putLong(entry.term()).putLong(entry.stampMillis());
        if (entry.content() instanceof Entry.Command command) {
            out.putByte(COMMAND)
                    .putOptional(command.request(), (output, request) -> output.putText(request.text()))
                    .putBytes(command.data());
        } else if (entry.content() instanceof Entry.Membership membership) {
            out.putByte(MEMBERSHIP);
            putConfiguration(out, membership.configuration());
        } else {
            out.putByte(NO_OP);
        }
    }

    private static Entry getEntry(BinaryIn in) {
        return new Entry(in.getLong(), in.getLong(), in.getLong(), getContent(in));
    }

    private static Entry.Content getContent(BinaryIn in) {
        byte kind = in.getByte();
        return switch (kind) {
            case COMMAND -> new Entry.Command(in.getOptional(input -> new RequestId(input.getText())), in.getBytes());
            case NO_OP -> new Entry.NoOp();
            case MEMBERSHIP -> new Entry.Membership(getConfiguration(in));
            default ->
                throw new IllegalArgumentException("unknown Raft log entry type " + kind + "; upgrade this node");
        };
    }

    public static void putConfiguration(BinaryOut out, Configuration configuration) {
        out.putUuid(configuration.clusterId().id())
                .putInt(configuration.members().size());
        for (Member member : configuration.members()) {
            out.putText(member.id().text())
                    .putOptional(member.incarnation(), (output, incarnation) -> output.putUuid(incarnation.id()))
                    .putBoolean(member.isVoter())
                    .putInt(member.priority())
                    .putInt(member.labels().size());
            member.labels().forEach((name, value) -> out.putText(name).putText(value));
        }
    }

    public static Configuration getConfiguration(BinaryIn in) {
        RaftClusterId clusterId = new RaftClusterId(in.getUuid());
        int count = in.getCount(/* minBytesEach= */ 14);
        List<Member> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new Member(
                    new NodeId(in.getText()),
                    in.getOptional(input -> new Incarnation(input.getUuid())),
                    in.getBoolean() ? Suffrage.VOTER : Suffrage.LEARNER,
                    in.getInt(),
                    getLabels(in)));
        }
        return new Configuration(clusterId, members);
    }

    private static SortedMap<String, String> getLabels(BinaryIn in) {
        SortedMap<String, String> labels = new TreeMap<>();
        for (int remaining = in.getCount(/* minBytesEach= */ 8); remaining > 0; remaining--) {
            labels.put(in.getText(), in.getText());
        }
        return labels;
    }

    public static void putSnapshotMeta(BinaryOut out, SnapshotMeta meta) {
        out.putLong(meta.index()).putLong(meta.term()).putLong(meta.stampMillis());
        putConfiguration(out, meta.configuration());
        out.putLong(meta.configurationIndex());
    }

    public static SnapshotMeta getSnapshotMeta(BinaryIn in) {
        return new SnapshotMeta(in.getLong(), in.getLong(), in.getLong(), getConfiguration(in), in.getLong());
    }
}
