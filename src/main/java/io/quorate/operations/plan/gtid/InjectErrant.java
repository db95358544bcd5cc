package io.quorate.operations.plan.gtid;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.Gtid;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Commits the errant transactions of a replica as empty ones on its cluster's primary, so that all servers have them and
 * they are errant no longer. Their data stay where they are.
 *
 * @param limit no more than so many
 */
public record InjectErrant(InstanceKey key, int limit) implements Operation {

    /** When nobody says how many. */
    public static final int USUAL_LIMIT = 1000;

    /** Tags came with MySQL 8.3. */
    private static final int[] TAGS_SINCE = {8, 3, 0};

    @Override
    public String name() {
        return "gtid-errant-inject-empty";
    }

    @Override
    public String describe() {
        return "commit the errant transactions of " + key + " as empty ones on its primary";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public Concern concern(Topology known) {
        List<InstanceKey> primary = known.primary().map(Member::key).stream().toList();
        return Concern.changing(primary).lookingAt(Errant.looksAt(known, key));
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public Planned plan(Situation situation) {
        return Errant.of(situation, key)
                .unless(this::tooMany)
                .then(errant -> primary(situation).map(primary -> new OnPrimary(errant, primary)))
                .unless(OnPrimary::objection)
                .plan(OnPrimary::plan);
    }

    private Optional<Refusal> tooMany(Errant errant) {
        long count = errant.errant().count();
        return count <= limit
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.BAD_ARGUMENT,
                        key + " has " + count + " errant transactions, more than " + limit + ": "
                                + errant.errant().toLine(),
                        "raise the limit with ?limit=" + count + " if that is what you want"));
    }

    private Checked<Instance> primary(Situation situation) {
        return situation
                .topology()
                .primary()
                .map(member -> situation.live(member.key()))
                .orElseGet(() -> Checked.refused(
                        Refusal.of(RefusalCode.NOBODY, "The cluster of " + key + " has no primary to commit them on")
                                .because(Cause.NO_WRITABLE_PRIMARY.of())));
    }

    private record OnPrimary(Errant errant, Instance primary) {

        Optional<Refusal> objection() {
            if (primary.isReadOnly()) {
                return Optional.of(Refusal.of(
                                RefusalCode.WRONG_STATE, primary.key() + ", the primary of the cluster, is read-only")
                        .because(Cause.NO_WRITABLE_PRIMARY.of()));
            }
            if (!primary.gtid().mode().equals("ON") && !primary.gtid().mode().equals("ON_PERMISSIVE")) {
                return Optional.of(Refusal.of(
                                RefusalCode.NO_GTID,
                                primary.key() + " does not accept GTIDs: its gtid_mode is '"
                                        + primary.gtid().mode() + "'")
                        .because(Cause.NO_MYSQL_GTID.of(primary.key())));
            }
            boolean hasTags = errant.errant().sources().stream().anyMatch(s -> s.isTagged());
            return hasTags && !primary.version().isAtLeast(TAGS_SINCE[0], TAGS_SINCE[1], TAGS_SINCE[2])
                    ? Optional.of(Refusal.of(
                            RefusalCode.NO_GTID,
                            primary.key() + " is too old for the tags in "
                                    + errant.errant().toLine()))
                    : Optional.empty();
        }

        Planned plan() {
            List<Gtid> all =
                    errant.errant().explode((int) errant.errant().count()).orElse(List.of());
            List<Step> steps = new ArrayList<>();
            all.forEach(gtid -> steps.add(new Step.Perform(primary.key(), new ServerAction.InjectEmpty(gtid))));
            Planned.Ready ready = OnOneServer.ready(
                    "Commit " + all.size() + " empty transactions on " + primary.key(),
                    primary.key(),
                    steps,
                    List.of());
            return new Planned.Ready(
                    ready.plan(),
                    ready.prediction()
                            .risking(List.of(
                                    "The changes made by the errant transactions remain only on " + errant.key())));
        }
    }
}
