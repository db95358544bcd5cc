package io.quorate.model.health;

import io.quorate.model.Acknowledgers;
import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.model.GtidsOff;
import io.quorate.model.IncompleteData;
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
import io.quorate.model.ServerStatus;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.intent.WritesToRestore;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The conditions that limit the use of a server, and the one table of their effects. {@link ServerVerdict} detects
 * them, and reports them in this order. {@code docs/reference/server-conditions.md} is generated from this class.
 */
public enum Condition {
    FENCED("it is fenced"),
    NEVER_PROBED("it has never been probed"),
    UNREACHABLE("it is unreachable"),
    MUST_NOT("its promotion rule is must_not"),
    IGNORED_HOST("it matches PromotionIgnoreHostnameFilters"),
    COPY_PENDING("its data may be incomplete, because a copy or rewind has not finished", PendingCopy.class),
    FREE_GTIDS("it would issue the GTIDs of discarded transactions again"),
    BINLOG_SERVER("it is a binlog server"),
    MULTI_SOURCE("it has several replication channels"),
    NO_BINARY_LOG("it has no binary log"),
    NO_REPLICA_UPDATES("it does not log replicated transactions (log_replica_updates is off)"),
    NOT_REPLICATING("it does not replicate"),
    GROUP_MEMBER("it is a member of a replication group, which elects its own primary"),
    CO_PRIMARY("it is a co-primary"),
    DELAYED("it has a configured delay"),
    LAGGING("its lag is above the limit, or unknown"),
    ERRANT_TRANSACTIONS("it has errant transactions"),
    SKIPS_ERRORS("its applier can skip changes"),
    DATA_ERROR("replication to it has failed with a data error", DataError.class),
    OFFLINE_MODE("it refuses clients (offline_mode is ON)"),
    UNREACHED_BY_PROXY("a proxy cannot reach it", UnreachedByProxy.class),
    REPLICATION_FILTER("it has replication filters"),
    OTHER_FILTER("it has a binlog filter, has a filtered source, or had a filter earlier", IncompleteData.class),
    MARKED_INCOMPLETE("an operator has marked its data as incomplete", IncompleteData.class),
    RECEIVER_STALLED("its I/O thread cannot write to the relay log"),
    APPLIER_STALLED("its SQL thread waits for the disk, or has stood still for 10 seconds"),
    APPLIER_BLOCKED("its SQL thread is blocked"),
    LOCK_HELD("a session holds a global, backup or table lock on it"),
    GAP("it has skipped transactions, or has diverged from the primary", IncompleteData.class),
    PURGED_GAP("it lacks transactions that its source has purged"),
    SOURCE_REUSED_GTIDS(
            "its source has reused GTIDs, so it may have diverged", ReusedGtids.class, UncomparedGtids.class),
    LOSES_ACCOUNT("it would lose its replication account in a restart"),
    RESTART_PENDING("it is being restarted by a job", PendingRestart.class),
    MAINTENANCE("it is in maintenance, or locked by another operation"),
    DOWNTIMED("it is downtimed"),
    THREAD_RUNNING("one of its replication threads is running"),
    WRITABLE("it is writable"),
    /** These limit no use. The state that they record, such as a stopped replica, has a row of its own. */
    RECORD_ONLY(
            "a tag or status only records Quorate's work on it",
            LastCopy.class,
            Acknowledgers.class,
            PrimaryRole.class,
            WritableBeforeRestart.class,
            LostCommits.class,
            IntactRestart.class,
            RelaxedSyncing.class,
            GtidsOff.class,
            ClearedSuperReadOnly.class,
            PendingSemiSync.class,
            RepairProgress.class,
            OriginalNetTimeout.class,
            ReconnectIntent.class,
            IsolationFence.class,
            ReplacedSource.class,
            WritesToRestore.class,
            RetainedGtids.class);

    /** The columns are the constants of {@link Use}. A dash means that the condition does not matter for that use. */
    private static final Map<Condition, Map<Use, Answer>> TABLE = parse("""
            CONDITION            FAILOVER TAKEOVER CATCH_UP SOURCE COPY  ACKNOWLEDGE READS RESTART ERASE
            FENCED               -        -        -        -      -     -           no    -       -
            NEVER_PROBED         no       no       no       no     no    no          no    no      no
            UNREACHABLE          no       no       no       no     no    last        no    no      no
            MUST_NOT             no       no       -        no     named -           -     -       -
            IGNORED_HOST         no       no       -        no     named -           -     -       -
            COPY_PENDING         no       no       no       no     no    no          no    no      -
            FREE_GTIDS           no       no       -        -      -     -           -     -       -
            BINLOG_SERVER        no       no       -        -      no    no          no    no      -
            MULTI_SOURCE         named    named    no       no     no    no          -     no      no
            NO_BINARY_LOG        no       no       no       no     no    no          -     -       -
            NO_REPLICA_UPDATES   no       no       no       no     no    last        -     -       -
            NOT_REPLICATING      -        no       -        no     no    last        no    -       -
            GROUP_MEMBER         -        no       -        -      -     -           -     no      -
            CO_PRIMARY           -        -        -        -      -     -           -     no      -
            DELAYED              named    no       -        -      no    no          -     -       -
            LAGGING              -        no       -        no     last  -           no    -       -
            ERRANT_TRANSACTIONS  last     last     last     -      no    -           -     -       -
            SKIPS_ERRORS         last     last     -        -      no    last        -     -       -
            DATA_ERROR           last     last     last     -      no    last        no    -       -
            OFFLINE_MODE         last     last     -        no     -     -           no    -       -
            UNREACHED_BY_PROXY   last     no       -        -      -     -           -     -       -
            REPLICATION_FILTER   no       no       no       no     no    no          no    -       -
            OTHER_FILTER         no       no       no       no     no    last        no    -       -
            MARKED_INCOMPLETE    no       no       no       no     no    last        no    -       -
            RECEIVER_STALLED     named    no       last     no     no    no          no    -       -
            APPLIER_STALLED      last     last     last     no     last  last        -     -       -
            APPLIER_BLOCKED      last     last     last     no     -     -           -     -       -
            LOCK_HELD            last     last     last     -      no    -           -     -       -
            GAP                  no       no       no       no     no    last        no    -       -
            PURGED_GAP           last     last     -        -      no    last        no    -       -
            SOURCE_REUSED_GTIDS  -        -        -        -      no    -           no    -       -
            LOSES_ACCOUNT        -        -        -        -      -     -           -     no      -
            RESTART_PENDING      -        -        -        -      named no          -     -       -
            MAINTENANCE          -        no       -        no     named -           last  no      -
            DOWNTIMED            last     no       -        no     named last        no    -       -
            THREAD_RUNNING       -        -        -        -      -     -           -     -       no
            WRITABLE             -        -        -        -      -     -           -     -       no
            RECORD_ONLY          -        -        -        -      -     -           -     -       -
            """);

    private final String meaning;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<Class<? extends RecordEntry>> entries;

    @SafeVarargs
    @SuppressWarnings("varargs") // List.of copies the array.
    Condition(String meaning, Class<? extends RecordEntry>... entries) {
        this.meaning = meaning;
        this.entries = List.of(entries);
    }

    private static Map<Condition, Map<Use, Answer>> parse(String text) {
        Map<String, Answer> answers =
                Map.of("-", Answer.YES, "last", Answer.LAST_RESORT, "named", Answer.IF_NAMED, "no", Answer.NO);
        List<String[]> lines = text.lines().map(line -> line.split(" +")).toList();
        Map<Condition, Map<Use, Answer>> table = new EnumMap<>(Condition.class);
        for (String[] cells : lines.subList(1, lines.size())) {
            Map<Use, Answer> row = new EnumMap<>(Use.class);
            for (int column = 1; column < cells.length; column++) {
                row.put(Use.valueOf(lines.get(0)[column]), answers.get(cells[column]));
            }
            table.put(valueOf(cells[0]), row);
        }
        return table;
    }

    public static Condition of(ServerStatus.State status) {
        return switch (status) {
            case FENCE_PENDING, FENCED -> FENCED;
            case REPLACING, UNVERIFIED, REPOINT_PENDING, LOST, REJOINED, RELEASED -> RECORD_ONLY;
        };
    }

    public Answer answer(Use use) {
        return Objects.requireNonNull(TABLE.getOrDefault(this, Map.of()).get(use));
    }

    /** A clause about the server. */
    public String meaning() {
        return meaning;
    }

    /** The reserved tags that can record this condition. */
    public List<Class<? extends RecordEntry>> entries() {
        return entries;
    }

    /** Whether a filter may have dropped rows, which {@code AllowFilteredPromotion} tolerates in a promotion. */
    public boolean isFilter() {
        return this == REPLICATION_FILTER || this == OTHER_FILTER || this == MARKED_INCOMPLETE;
    }

    /** What an operator can do about the condition; empty if that depends on the use. */
    public String remedy() {
        return switch (this) {
            case NEVER_PROBED, UNREACHABLE -> "start the server, or forget it";
            case COPY_PENDING -> "wait for the copy, or rebuild the server";
            case FREE_GTIDS -> "let it replicate from a writable primary until those GTIDs are retired";
            case DATA_ERROR -> "rebuild it, or repair its data and remove its tag " + DataError.TAG;
            case UNREACHED_BY_PROXY ->
                "run quorate proxy-config with all servers and install its files, or list the server in the proxy";
            case NOT_REPLICATING -> "run start-replica on it";
            case DELAYED -> "set the delay to 0 with delay-replication first";
            case RECEIVER_STALLED -> "free space on its disk, or repair the disk";
            case LAGGING -> "wait until it has caught up";
            case LOSES_ACCOUNT ->
                "store the account with CHANGE REPLICATION SOURCE, or set ReplicationCredentialsQuery";
            case MAINTENANCE -> "run end-maintenance, or wait for the operation to finish";
            case DOWNTIMED -> "run end-downtime";
            default -> "";
        };
    }
}
