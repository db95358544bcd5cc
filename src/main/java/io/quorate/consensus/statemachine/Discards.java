package io.quorate.consensus.statemachine;

import io.quorate.model.Discard;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The latest {@link Discard} records. They outlast their servers, because an archive may need them.
 *
 * @param byServer each list begins with the oldest record
 * @param possibleHolders the retired GTIDs for which a server may still have the original transactions, until a probe settles that
 */
public record Discards(
        SortedMap<InstanceKey, List<Discard>> byServer, SortedMap<InstanceKey, GtidSet> possibleHolders) {

    public static final int MAX_RECORDS = 1000;

    public static final Discards EMPTY = new Discards(new TreeMap<>(), new TreeMap<>());

    private static final Comparator<Discard> OLDEST_FIRST =
            Comparator.comparing(Discard::startedAt).thenComparing(Discard::id);

    public Discards {
        byServer = PersistentCollections.map(byServer);
        possibleHolders = PersistentCollections.map(possibleHolders);
    }

    public List<Discard> of(InstanceKey server) {
        return byServer.getOrDefault(server, List.of());
    }

    public Optional<Discard> find(InstanceKey server, String id) {
        return of(server).stream().filter(discard -> discard.id().equals(id)).findFirst();
    }

    /** Begins with the oldest record. */
    public List<Discard> all() {
        return byServer.values().stream()
                .flatMap(List::stream)
                .sorted(OLDEST_FIRST)
                .toList();
    }

    public boolean barsPromotionOf(InstanceKey server) {
        return of(server).stream().anyMatch(Discard::barsPromotion);
    }

    /** Adds or replaces the record. Beyond the limit, the oldest one goes, and a retired one first. */
    Discards with(Discard discard) {
        List<Discard> records = new ArrayList<>(without(discard).of(discard.server()));
        records.add(discard);
        records.sort(OLDEST_FIRST);
        Discards added =
                new Discards(ServerMetadata.plus(byServer, discard.server(), List.copyOf(records)), possibleHolders);
        List<Discard> all = added.all();
        return all.size() <= MAX_RECORDS
                ? added
                : added.without(all.stream()
                        .filter(old -> old.state() == Discard.State.RETIRED)
                        .findFirst()
                        .orElse(all.get(0)));
    }

    Discards without(Discard discard) {
        List<Discard> rest = of(discard.server()).stream()
                .filter(other -> !other.id().equals(discard.id()))
                .toList();
        return new Discards(
                rest.isEmpty()
                        ? ServerMetadata.minus(byServer, discard.server())
                        : ServerMetadata.plus(byServer, discard.server(), rest),
                possibleHolders);
    }

    /** Notes the record's possible holders, and drops those that are no longer monitored. */
    Discards withHoldersOf(Discard discard, Set<InstanceKey> monitored) {
        SortedMap<InstanceKey, GtidSet> holders = new TreeMap<>(possibleHolders);
        holders.keySet().retainAll(monitored);
        if (discard.ownGtids() instanceof OracleGtidSet own && !own.isEmpty()) {
            for (InstanceKey holder : discard.possibleHolders()) {
                holders.put(holder, own.union(possiblyHeldBy(holder)));
            }
        }
        return new Discards(byServer, holders);
    }

    public OracleGtidSet possiblyHeldBy(InstanceKey server) {
        return possibleHolders.get(server) instanceof OracleGtidSet gtids ? gtids : OracleGtidSet.empty();
    }

    Discards withoutHolder(InstanceKey server) {
        return new Discards(byServer, ServerMetadata.minus(possibleHolders, server));
    }
}
