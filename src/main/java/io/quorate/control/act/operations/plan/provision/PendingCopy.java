package io.quorate.control.act.operations.plan.provision;

import io.quorate.model.ChannelSetup;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.TagFields;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.rewind.RewindTarget;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The record of a {@link Provisioning}. It is stored as a tag of the server, so that every node can show the progress
 * and the next leader can finish the work.
 *
 * @param request the part that no attempt changes
 * @param donor for a rewind, the server's future source
 * @param attempt counts the runs of the copy or of the steps after it, from 1
 * @param baseline tells a finished copy from the server's earlier state. For a clone, this is the start time of the
 *     server's previous clone, or empty. For hooks, it is the donor's GTID set before the first attempt. For a
 *     rewind, it is the GTID set that stays.
 * @param export the node and file that hold the server's errant transactions; empty if there were none
 * @param percent the share of a clone that has arrived; 0 for hooks, which report no progress
 * @param error why the last attempt failed; empty if it did not
 */
public record PendingCopy(
        Request request,
        InstanceKey donor,
        int attempt,
        String baseline,
        String export,
        Phase phase,
        int percent,
        String error) {

    /** Set until the server replicates again. The data of a server with this tag may be incomplete. */
    public static final String TAG = "copy-pending";

    /** Keeps the record of the server's last successful copy. */
    public static final String FINISHED_TAG = "last-copy";

    public static final int MAX_ATTEMPTS = 3;

    private static final int MAX_ERROR_LENGTH = 500;
    private static final String OPTION_PREFIX = "option.";
    private static final String FILTER_PREFIX = "filter.";

    /**
     * @param followsPrimary whether {@code below} was the primary, so that its successor takes its place
     * @param permit empty in a record that an earlier release wrote. Such a copy may be finished, but not started again.
     * @param source empty if {@code permit} is
     * @param principal whose rights a further attempt needs; empty if Quorate itself asked for the copy
     * @param ownChannel the server's channel before the copy; empty if it had none
     * @param rewind empty for a copy
     */
    public record Request(
            String id,
            Instant startedAt,
            InstanceKey below,
            boolean followsPrimary,
            CopyOptions options,
            Optional<ErasePermit> permit,
            Optional<CopySource> source,
            String principal,
            Optional<ChannelSetup> ownChannel,
            Optional<RewindTarget> rewind) {

        /** For a copy to a server that had no channel. */
        public Request(
                String id,
                Instant startedAt,
                InstanceKey below,
                boolean followsPrimary,
                CopyOptions options,
                Optional<ErasePermit> permit,
                Optional<CopySource> source,
                String principal) {
            this(
                    id,
                    startedAt,
                    below,
                    followsPrimary,
                    options,
                    permit,
                    source,
                    principal,
                    Optional.empty(),
                    Optional.empty());
        }
    }

    /** The lower-case names are stored. */
    public enum Phase {
        /** The server's clone status tells whether the copy is complete. */
        CLONING,
        /** Like {@link #CLONING}, but the server does not answer. */
        RESTARTING,
        /** Only the hooks can tell whether the copy is complete. */
        HOOKS,
        /** A rewind has undone either all rows or none. */
        REWINDING,
        /** A rewind has undone all rows. The binary logs may have been reset, and the GTID set may be empty. */
        RESETTING,
        /** The copy must be made again. */
        RETRYING,
        /** The copy is complete, and the server does not replicate from its source yet. */
        ATTACHING,
        /** Waits for an operator. */
        FAILED,
        DONE;

        public String storedName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public PendingCopy {
        error = error.length() > MAX_ERROR_LENGTH ? error.substring(0, MAX_ERROR_LENGTH) + "..." : error;
    }

    public PendingCopy with(Phase nextPhase, int nextPercent) {
        return new PendingCopy(request, donor, attempt, baseline, export, nextPhase, nextPercent, "");
    }

    public PendingCopy withError(Phase nextPhase, String reason) {
        return new PendingCopy(request, donor, attempt, baseline, export, nextPhase, percent, reason);
    }

    public PendingCopy nextAttempt() {
        return new PendingCopy(request, donor, attempt + 1, baseline, export, phase, percent, error);
    }

    public boolean isRewind() {
        return request.rewind().isPresent();
    }

    /** Whether the donor may still be sending its data. */
    public boolean isTransferring() {
        return phase == Phase.CLONING || phase == Phase.HOOKS;
    }

    /** For a copy by hooks, or a rewind: whether this GTID set includes the baseline. */
    public boolean hasDonorsTransactions(GtidSet executed) {
        return OracleGtidSet.tryParse(baseline)
                .<GtidSet>map(set -> set)
                .or(() -> MariaDbGtidSet.tryParse(baseline))
                .filter(executed::contains)
                .isPresent();
    }

    /** What is happening to the server. Leaves out the error, which can quote a hook's output. */
    public String describe(InstanceKey server) {
        String copy = "copy of " + donor;
        String result = isRewind() ? " has been rewound" : " has its " + copy;
        return switch (phase) {
            case CLONING -> server + " is receiving a " + copy + ": " + percent + "% done";
            case RESTARTING ->
                server + " does not answer. It restarts after the clone; start it if mysqld has no supervisor process";
            case HOOKS -> server + " is receiving a " + copy + " from the CopyProcesses hooks";
            case RETRYING -> "The copy to " + server + " did not finish, and will start again";
            case REWINDING, RESETTING -> "The errant transactions of " + server + " are being undone";
            case ATTACHING -> server + result + ", and is being attached to its source";
            case FAILED -> subject(server) + " failed, and its data may be incomplete";
            case DONE -> server + result + ", and was attached to its source";
        };
    }

    /** "copy" or "rewind". */
    public String noun() {
        return isRewind() ? "rewind" : "copy";
    }

    /** Names this copy or rewind at the start of a sentence. */
    public String subject(InstanceKey server) {
        return (isRewind() ? "The rewind of " : "The copy to ") + server;
    }

    /** The value of the tag. It is stored, so fields may be added but not changed. */
    public String toTag() {
        CopyOptions options = request.options();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("phase", phase.storedName());
        fields.put("percent", percent);
        fields.put("donor", donor.toUriAuthority());
        fields.put("below", request.below().toUriAuthority());
        fields.put("started", request.startedAt());
        fields.put("export", export);
        fields.put("error", error);
        fields.put("id", request.id());
        fields.put("attempt", attempt);
        fields.put("baseline", baseline);
        fields.put("followsPrimary", request.followsPrimary());
        fields.put("erase", options.mayErase());
        fields.put("discardErrant", options.isExportOptional());
        fields.put("bandwidth", options.maxBandwidth());
        fields.put("namedDonor", options.donor().isPresent());
        fields.put("automatic", options.isAutomatic());
        if (options.replacesRewind()) {
            fields.put("replacesRewind", true);
        }
        request.permit().ifPresent(permit -> {
            fields.put("serverId", permit.serverId());
            fields.put("serverUuid", permit.serverUuid());
            fields.put("gtids", permit.gtids());
        });
        request.source().ifPresent(source -> {
            fields.put("sourceId", source.serverId());
            fields.put("sourceUuid", source.serverUuid());
            fields.put("sourceStarted", source.startedAt());
        });
        fields.put("principal", request.principal());
        request.rewind().ifPresent(target -> {
            fields.put("resetFile", target.resetFileNumber());
            if (target.keylessBalance() != 0) {
                fields.put("keylessBalance", target.keylessBalance());
            }
        });
        request.ownChannel().ifPresent(channel -> {
            fields.put("hadChannel", true);
            fields.put("channel", channel.name());
            channel.options().forEach((name, value) -> fields.put(OPTION_PREFIX + name, value));
            channel.filters().forEach((name, value) -> fields.put(FILTER_PREFIX + name, value));
        });
        return TagFields.format(fields);
    }

    /** The unfinished or failed copy of the server with these tags. */
    public static Optional<PendingCopy> inTags(Map<String, String> tags) {
        return Optional.ofNullable(tags.get(TAG)).flatMap(PendingCopy::parse);
    }

    /** During a copy or a rewind, the binary log begins without GTIDs. That looks like a restart that has lost them all. */
    public static boolean mayResetBinaryLogOf(Member server) {
        return inTags(server.annotations().tags())
                .filter(copy -> copy.phase() != Phase.FAILED)
                .isPresent();
    }

    /** Empty if the text is not a valid record. */
    public static Optional<PendingCopy> parse(String tag) {
        try {
            return Optional.of(fromFields(TagFields.parse(tag)));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    private static PendingCopy fromFields(Map<String, String> fields) {
        InstanceKey donor = key(fields.getOrDefault("donor", ""));
        CopyOptions options = new CopyOptions(
                Boolean.parseBoolean(fields.get("erase")),
                Boolean.parseBoolean(fields.get("discardErrant")),
                Integer.parseInt(fields.getOrDefault("bandwidth", "")),
                Optional.of(donor).filter(key -> Boolean.parseBoolean(fields.get("namedDonor"))),
                Boolean.parseBoolean(fields.get("automatic")),
                Boolean.parseBoolean(fields.get("replacesRewind")));
        return new PendingCopy(
                new Request(
                        fields.getOrDefault("id", ""),
                        Instant.parse(fields.getOrDefault("started", "")),
                        key(fields.getOrDefault("below", "")),
                        Boolean.parseBoolean(fields.get("followsPrimary")),
                        options,
                        Optional.ofNullable(fields.get("serverId"))
                                .map(serverId -> new ErasePermit(
                                        Long.parseLong(serverId),
                                        fields.getOrDefault("serverUuid", ""),
                                        fields.getOrDefault("gtids", ""))),
                        Optional.ofNullable(fields.get("sourceId"))
                                .map(id -> new CopySource(
                                        Long.parseLong(id),
                                        fields.getOrDefault("sourceUuid", ""),
                                        Instant.parse(fields.getOrDefault("sourceStarted", "")))),
                        fields.getOrDefault("principal", ""),
                        Optional.of(new ChannelSetup(
                                        fields.getOrDefault("channel", ""),
                                        withPrefix(fields, OPTION_PREFIX),
                                        withPrefix(fields, FILTER_PREFIX),
                                        List.of()))
                                .filter(channel -> Boolean.parseBoolean(fields.get("hadChannel"))),
                        Optional.ofNullable(fields.get("resetFile"))
                                .map(number -> new RewindTarget(
                                        GtidSet.parse(fields.getOrDefault("baseline", "")),
                                        Long.parseLong(number),
                                        Long.parseLong(fields.getOrDefault("keylessBalance", "0"))))),
                donor,
                Integer.parseInt(fields.getOrDefault("attempt", "")),
                fields.getOrDefault("baseline", ""),
                fields.getOrDefault("export", ""),
                Phase.valueOf(fields.getOrDefault("phase", "").toUpperCase(Locale.ROOT)),
                Integer.parseInt(fields.getOrDefault("percent", "")),
                fields.getOrDefault("error", ""));
    }

    private static SortedMap<String, String> withPrefix(Map<String, String> fields, String prefix) {
        SortedMap<String, String> found = new TreeMap<>();
        fields.forEach((name, value) -> {
            if (name.startsWith(prefix) && !value.isEmpty()) {
                found.put(name.substring(prefix.length()), value);
            }
        });
        return found;
    }

    private static InstanceKey key(String text) {
        return InstanceKey.parse(text).orElseThrow(() -> new IllegalArgumentException("not a server: " + text));
    }
}
