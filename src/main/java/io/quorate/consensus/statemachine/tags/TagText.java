package io.quorate.consensus.statemachine.tags;

import io.quorate.model.Acknowledgers;
import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.model.CommitSyncing;
import io.quorate.model.GtidsOff;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.RecordEntry.IntactRestart;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecordEntry.ReplacedSource;
import io.quorate.model.RecordEntry.RetainedGtids;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecordEntry.UnreachedByProxy;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.RelaxedSyncing;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationGap;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.WritesToRestore;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The value of each reserved tag. Nodes of the last release read these values, so their forms must not change. */
public final class TagText {

    private static final Pattern ACKNOWLEDGERS = Pattern.compile("count:(\\d{1,9});required:(\\d{1,9});servers:(.*)");
    private static final Pattern LOST_COMMITS = Pattern.compile("(known|possible);recovery:(.+)");
    private static final Pattern SYNCING = Pattern.compile("binlog:(\\d{1,10});redo:(\\d);since:(\\d{1,15})");
    private static final Pattern GTIDS_OFF = Pattern.compile("(\\S+)( restoring)? channel:(.*)");
    private static final Pattern ROLE = Pattern.compile("semi-sync:([^;]+);events:(on|off)");
    private static final Pattern SEMI_SYNC =
            Pattern.compile("(\\d{1,19})ms/(\\d{1,9})/(wait_no_replica|fall_back)/(AFTER_SYNC|AFTER_COMMIT)");
    private static final Pattern UNDO = Pattern.compile("(\\S+) (\\S+)( semi-sync)?");
    private static final Pattern RECONNECT = Pattern.compile("(\\S+) (\\d{1,9})( io-only)?");
    private static final Pattern ISOLATION = Pattern.compile("(.*?)( semi-sync)?", Pattern.DOTALL);
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");
    private static final Pattern REPAIR = Pattern.compile(
            "problem=(writable|former_primary|stopped) state=(attempted|waiting|failed) attempts=(\\d{1,9})"
                    + " position=(\\w*) stopped-by-repair=(true|false) reason=(.*)",
            Pattern.DOTALL);

    private TagText() {}

    public static String format(RecordEntry entry) {
        return switch (entry) {
            case IncompleteData data ->
                switch (data.cause()) {
                    case GAP ->
                        "gap"
                                + data.missing()
                                        .map(gtids -> " " + gtids.toLine())
                                        .orElse("");
                    case DIVERGED, UNSYNCED, FILTERED -> lowerCase(data.cause());
                    case OPERATOR -> data.note();
                };
            case DataError error -> Integer.toString(error.number());
            case ReusedGtids reused -> reused.gtids().map(GtidSet::toLine).orElse("");
            case PendingCopy copy -> CopyText.format(copy);
            case LastCopy last -> CopyText.format(last.copy());
            case Acknowledgers record ->
                "count:" + record.count() + ";required:" + record.requiredCount() + ";servers:"
                        + record.servers().stream()
                                .map(InstanceKey::toUriAuthority)
                                .collect(Collectors.joining(","));
            case LostCommits loss -> lowerCase(loss.certainty()) + ";recovery:" + loss.recoveryUid();
            case ClearedSuperReadOnly cleared -> cleared.since().toString();
            case RelaxedSyncing(CommitSyncing original, Instant since) ->
                "binlog:" + original.syncBinlog() + ";redo:" + original.flushRedoLog() + ";since:"
                        + since.toEpochMilli();
            case GtidsOff off ->
                off.received().toLine() + (off.isRestoring() ? " restoring" : "") + " channel:" + off.channel();
            case UncomparedGtids uncompared -> uncompared.gtids().toLine();
            case IntactRestart restart -> restart.startId();
            case PrimaryRole role ->
                "semi-sync:" + role.semiSync().map(TagText::formatSemiSync).orElse("off") + ";events:"
                        + (role.runsEvents() ? "on" : "off");
            case WritableBeforeRestart restart ->
                restart.gtids().map(GtidSet::toLine).orElse("");
            case PendingSemiSync pending -> formatSemiSync(pending.settings());
            case ReplacedSource replaced -> replaced.source().toString();
            case WritesToRestore undo ->
                undo.recoveryId() + " " + undo.since() + (undo.needsSemiSync() ? " semi-sync" : "");
            case PendingRestart restart -> restart.job();
            case RepairProgress progress ->
                "problem=" + lowerCase(progress.problem()) + " state=" + lowerCase(progress.state())
                        + " attempts=" + progress.attempts() + " position=" + progress.position()
                        + " stopped-by-repair=" + progress.mayHaveStoppedThreads() + " reason=" + progress.reason();
            case OriginalNetTimeout timeout -> Long.toString(timeout.seconds());
            case ReconnectIntent intent ->
                intent.source() + " " + intent.netTimeoutSeconds() + (intent.wasSqlThreadStopped() ? " io-only" : "");
            case UnreachedByProxy unreached -> String.join(",", unreached.proxies());
            case IsolationFence fence -> fence.binlogEnd() + (fence.hadSemiSync() ? " semi-sync" : "");
            case RetainedGtids retained -> retained.gtids().toLine();
            default -> throw new IllegalArgumentException("Internal error: no tag for " + entry);
        };
    }

    /** Empty for an operator's tag. Early releases let operators use the reserved names too, with any value. */
    public static Optional<RecordEntry> parse(String name, String text) {
        try {
            return Optional.ofNullable(read(name, text));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    /** The entry for an unreadable value. A doubt about a server's data counts whatever its text is. */
    static Optional<RecordEntry> standIn(InstanceKey server, String name, String text) {
        return Optional.ofNullable(
                switch (name) {
                    case IncompleteData.TAG -> IncompleteData.of(ReplicationGap.withUnknownTransactions());
                    case DataError.TAG -> new DataError(0);
                    case ReusedGtids.TAG -> new ReusedGtids(Optional.empty());
                    case PendingCopy.TAG -> CopyText.failed(server, text);
                    default -> null;
                });
    }

    private static @Nullable RecordEntry read(String name, String text) {
        return switch (name) {
            case IncompleteData.TAG -> readIncompleteData(text);
            case DataError.TAG ->
                new DataError(Integer.parseInt(match(NUMBER, text).group()));
            case ReusedGtids.TAG -> new ReusedGtids(gtids(text));
            case PendingCopy.TAG -> CopyText.read(text);
            case "last-copy" -> new LastCopy(CopyText.read(text));
            case Acknowledgers.TAG -> {
                Matcher parts = match(ACKNOWLEDGERS, text);
                yield new Acknowledgers(
                        items(parts.group(3)).map(TagText::server).collect(Collectors.toCollection(TreeSet::new)),
                        Integer.parseInt(parts.group(1)),
                        Integer.parseInt(parts.group(2)));
            }
            case LostCommits.TAG -> {
                Matcher parts = match(LOST_COMMITS, text);
                yield new LostCommits(constant(LostCommits.Certainty.class, parts.group(1)), parts.group(2));
            }
            case ClearedSuperReadOnly.TAG -> new ClearedSuperReadOnly(Instant.parse(text));
            case RelaxedSyncing.TAG -> {
                Matcher parts = match(SYNCING, text);
                yield new RelaxedSyncing(
                        new CommitSyncing(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2))),
                        Instant.ofEpochMilli(Long.parseLong(parts.group(3))));
            }
            case GtidsOff.TAG -> {
                Matcher parts = match(GTIDS_OFF, text);
                yield new GtidsOff(parts.group(3), GtidSet.parse(parts.group(1)), parts.group(2) != null);
            }
            case UncomparedGtids.TAG -> new UncomparedGtids(GtidSet.parse(text));
            case "intact-restart" -> new IntactRestart(text);
            case PrimaryRole.TAG -> {
                Matcher parts = match(ROLE, text);
                yield new PrimaryRole(
                        Optional.of(parts.group(1))
                                .filter(value -> !value.equals("off"))
                                .map(TagText::readSemiSync),
                        parts.group(2).equals("on"));
            }
            case "writable-before-restart" -> new WritableBeforeRestart(gtids(text));
            case PendingSemiSync.TAG -> new PendingSemiSync(readSemiSync(text));
            case "replaced-source" -> new ReplacedSource(server(text));
            case WritesToRestore.TAG -> {
                Matcher parts = match(UNDO, text);
                yield new WritesToRestore(
                        Long.parseLong(parts.group(1)), Instant.parse(parts.group(2)), parts.group(3) != null);
            }
            case "restart-pending" -> new PendingRestart(text, MarkText.jobOfLabel(text));
            case RepairProgress.TAG -> {
                Matcher parts = match(REPAIR, text);
                yield new RepairProgress(
                        constant(RepairProgress.Problem.class, parts.group(1)),
                        constant(RepairProgress.State.class, parts.group(2)),
                        Integer.parseInt(parts.group(3)),
                        parts.group(4),
                        Boolean.parseBoolean(parts.group(5)),
                        parts.group(6));
            }
            case OriginalNetTimeout.TAG ->
                new OriginalNetTimeout(Long.parseLong(match(NUMBER, text).group()));
            case ReconnectIntent.TAG -> {
                Matcher parts = match(RECONNECT, text);
                yield new ReconnectIntent(
                        server(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3) != null);
            }
            case "unreached-by-proxy" ->
                new UnreachedByProxy(items(text).collect(Collectors.toCollection(TreeSet::new)));
            case IsolationFence.TAG -> {
                Matcher parts = match(ISOLATION, text);
                yield new IsolationFence(parts.group(1), parts.group(2) != null);
            }
            case "gtid-kept" -> new RetainedGtids(GtidSet.parse(text));
            default -> null;
        };
    }

    private static IncompleteData readIncompleteData(String text) {
        if (text.equals("gap") || text.startsWith("gap ")) {
            return new IncompleteData(IncompleteData.Cause.GAP, gtids(text.substring("gap".length())), "");
        }
        return switch (text) {
            case "diverged", "unsynced", "filtered" -> IncompleteData.of(constant(IncompleteData.Cause.class, text));
            default -> new IncompleteData(IncompleteData.Cause.OPERATOR, Optional.empty(), text);
        };
    }

    private static String formatSemiSync(SemiSyncSettings settings) {
        return settings.timeout().toMillis() + "ms/" + settings.waitForReplicas()
                + (settings.waitsAlone() ? "/wait_no_replica" : "/fall_back")
                + (settings.isLossless() ? "/AFTER_SYNC" : "/AFTER_COMMIT");
    }

    private static SemiSyncSettings readSemiSync(String text) {
        Matcher parts = match(SEMI_SYNC, text);
        BigInteger millis = new BigInteger(parts.group(1)).min(BigInteger.valueOf(Long.MAX_VALUE));
        return new SemiSyncSettings(
                Duration.ofMillis(millis.longValue()),
                Integer.parseInt(parts.group(2)),
                parts.group(3).equals("wait_no_replica"),
                parts.group(4).equals("AFTER_SYNC"));
    }

    private static Matcher match(Pattern form, String text) {
        Matcher parts = form.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not of the form " + form);
        }
        return parts;
    }

    private static Stream<String> items(String list) {
        return list.isEmpty() ? Stream.empty() : Stream.of(list.split(",", -1));
    }

    private static Optional<GtidSet> gtids(String text) {
        return Optional.of(GtidSet.parse(text)).filter(set -> !set.isEmpty());
    }

    static InstanceKey server(String text) {
        return InstanceKey.parse(text).orElseThrow(() -> new IllegalArgumentException("not a server: " + text));
    }

    static <E extends Enum<E>> E constant(Class<E> type, String text) {
        return Enum.valueOf(type, text.toUpperCase(Locale.ROOT));
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
