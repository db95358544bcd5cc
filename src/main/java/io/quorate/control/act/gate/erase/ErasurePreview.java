package io.quorate.control.act.gate.erase;

import io.quorate.base.text.Plurals;
import io.quorate.model.Instance;
import io.quorate.model.copy.DataAtStake;
import io.quorate.model.copy.ErasePermit;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversal.TableEffect;
import java.util.ArrayList;
import java.util.List;

/** Tells an operator what a server holds before it is erased. */
public record ErasurePreview(Erasure erasure, ErasureFacts facts) {

    private static final int MAX_DATABASES_NAMED = 20;

    /**
     * The state to which a plan ID is bound. The GTID set of a server whose applier runs may grow, so only its errant
     * transactions count.
     */
    public String state() {
        Instance server = facts.server();
        ErasePermit permit = ErasePermit.of(server);
        String identity = server.key() + " has " + permit.describeIdentity();
        if (erasure.copy().isEmpty()) {
            return identity;
        }
        return identity
                + (PermitRules.isApplying(server) ? "" : " and " + permit.describeGtids())
                + UniqueTransactions.of(facts)
                        .filter(unique -> !unique.isEmpty())
                        .map(unique -> ", with " + unique.describe())
                        .orElse("");
    }

    /** Unknown GTIDs count as a divergence. */
    public DataAtStake dataAtStake() {
        Instance server = facts.server();
        UniqueTransactions unique =
                UniqueTransactions.of(facts).orElse(new UniqueTransactions(OracleGtidSet.empty(), true));
        return DataAtStake.of(
                server, server.executedGtids().orElse(OracleGtidSet.empty()), unique.gtids(), unique.hasDiverged());
    }

    public List<String> risks() {
        if (erasure.isPurge()) {
            return List.of();
        }
        ErasePermit permit = ErasePermit.of(facts.server());
        List<String> risks = new ArrayList<>();
        risks.add(erasure.server() + " has " + permit.describeIdentity() + ", and " + permit.describeGtids());
        if (erasure.needsEmptyServer()) {
            risks.add("it has no databases; its accounts are replaced by the donor's");
            return List.copyOf(risks);
        }
        if (erasure.isRewind()) {
            UniqueTransactions.of(facts).map(this::describeExport).ifPresent(risks::add);
            risks.addAll(describeRewind());
            return List.copyOf(risks);
        }
        if (erasure.copy().isPresent()) {
            risks.add(facts.databases().map(ErasurePreview::describe).orElse("its databases cannot be listed"));
        }
        UniqueTransactions.of(facts).map(this::describeExport).ifPresent(risks::add);
        if (erasure.copy().isPresent()) {
            risks.add("rows that were written without the binary log, or that "
                    + erasure.donor().orElseThrow() + " has since changed or deleted, are not saved");
        }
        return List.copyOf(risks);
    }

    private List<String> describeRewind() {
        List<String> risks = new ArrayList<>(new RewindRules(erasure, facts).doubts());
        if (risks.isEmpty()) {
            risks.add("no client has seen these transactions succeed");
        }
        for (TableEffect table : facts.reversal().map(Reversal::tables).orElse(List.of())) {
            risks.add("in " + table.name() + ", the rewind deletes " + Plurals.of(table.deleted(), "row")
                    + ", restores " + table.restored() + " and changes back " + table.changedBack());
            table.samples().forEach(row -> risks.add("  " + row));
            int omitted = table.rowCount() - table.samples().size();
            if (omitted > 0) {
                risks.add("  and " + omitted + " more, which the export has");
            }
        }
        risks.add(
                "all its binary logs are deleted; afterwards it cannot send older transactions to a replica or a backup");
        return risks;
    }

    private static String describe(List<String> databases) {
        int omitted = databases.size() - MAX_DATABASES_NAMED;
        return databases.isEmpty()
                ? "it has no databases"
                : "its databases: "
                        + String.join(", ", databases.subList(0, Math.min(databases.size(), MAX_DATABASES_NAMED)))
                        + (omitted > 0 ? " and " + omitted + " more" : "");
    }

    private String describeExport(UniqueTransactions unique) {
        if (unique.isEmpty()) {
            return "it has no errant transactions";
        }
        if (!facts.canExport()) {
            return "its " + unique.describe()
                    + " are LOST, because the leader cannot write in ErrantTransactionsDirectory";
        }
        return "its " + unique.describe() + " are first exported to ErrantTransactionsDirectory on the leader"
                + (unique.hasDiverged() ? ", with all binary logs that it still has" : "")
                + (erasure.needsExport() ? "" : ", and are LOST if that fails");
    }
}
