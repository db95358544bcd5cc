package io.quorate.service.imports;

import static io.quorate.service.imports.ImportDraft.key;
import static io.quorate.service.imports.ImportDraft.name;
import static io.quorate.service.imports.ImportDraft.text;
import static io.quorate.service.imports.ImportDraft.time;

import io.quorate.api.v2.ImportRequest;
import io.quorate.api.v2.ImportRequest.ImportedAlias;
import io.quorate.api.v2.ImportRequest.ImportedHostname;
import io.quorate.api.v2.ImportRequest.ImportedPeriod;
import io.quorate.api.v2.ImportRequest.ImportedPoolMember;
import io.quorate.api.v2.ImportRequest.ImportedRule;
import io.quorate.api.v2.ImportRequest.ImportedTag;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.service.imports.ImportDraft.Kind;
import io.quorate.service.imports.ImportDraft.Result;
import io.quorate.settings.ClassificationKeys;
import io.quorate.settings.RecoveryKeys;
import io.quorate.settings.Values;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.MetadataChange;
import io.quorate.statemachine.RegistrationChange;
import io.quorate.statemachine.ServerMetadata;
import io.quorate.statemachine.ServerStatuses;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the import of what operators registered for servers and clusters. */
record MetadataImport(ImportDraft draft, boolean replace, Values settings, Instant now) {

    void add(ImportRequest request) {
        request.downtimes().forEach(this::downtime);
        request.maintenances().forEach(this::maintenance);
        request.promotionRules().forEach(this::rule);
        request.tags().forEach(this::tag);
        request.hostnames().forEach(this::hostname);
        request.aliases().forEach(this::alias);
        request.poolMembers().stream()
                .collect(Collectors.groupingBy(ImportedPoolMember::pool, TreeMap::new, Collectors.toList()))
                .forEach(this::pool);
        if (replace) {
            removeEnded(request);
        }
    }

    private ServerMetadata metadata() {
        return draft.state().notes();
    }

    /** @param isSame whether the stored entry equals the imported one; empty if none is stored */
    private void merge(Kind kind, String subject, Optional<Boolean> isSame, Change change) {
        if (isSame.orElse(false)) {
            draft.count(kind, Result.UNCHANGED);
        } else if (isSame.isEmpty() || replace) {
            draft.add(change);
            draft.count(kind, Result.IMPORTED);
        } else {
            draft.skip(kind, "Kept the stored " + subject + ", which differs from the imported entry; --replace overwrites it");
        }
    }

    private void downtime(ImportedPeriod period) {
        InstanceKey key = key(period.server());
        Downtime downtime = new Downtime(
                key, text(period.owner()), text(period.reason()), time(period.begins()), time(period.ends()));
        if (!downtime.isActiveAt(now)) {
            draft.count(Kind.DOWNTIMES, Result.SKIPPED);
            return;
        }
        merge(
                Kind.DOWNTIMES,
                "downtime of " + key,
                Optional.ofNullable(metadata().downtimes().get(key))
                        .filter(stored -> stored.isActiveAt(now))
                        .map(stored -> stored.ends().equals(downtime.ends())
                                && stored.reason().equals(downtime.reason())),
                new MetadataChange.BeginDowntime(downtime));
    }

    /** A stored maintenance is never replaced: it may be the lock of a running operation. */
    private void maintenance(ImportedPeriod period) {
        InstanceKey key = key(period.server());
        if (!time(period.ends()).isAfter(now)) {
            draft.count(Kind.MAINTENANCES, Result.SKIPPED);
            return;
        }
        merge(
                Kind.MAINTENANCES,
                "maintenance of " + key,
                Optional.ofNullable(metadata().maintenances().get(key))
                        .filter(stored -> stored.isActiveAt(now))
                        .map(stored -> true),
                new MetadataChange.BeginMaintenance(
                        key, text(period.owner()), text(period.reason()), now, Optional.of(period.ends())));
    }

    private void rule(ImportedRule rule) {
        InstanceKey key = key(rule.server());
        Instant expiry =
                time(rule.registeredAt()).plus(settings.duration(RecoveryKeys.CANDIDATE_INSTANCE_EXPIRE_MINUTES));
        if (!expiry.isAfter(now)) {
            draft.skip(
                    Kind.PROMOTION_RULES,
                    "The promotion rule " + rule.rule().apiName() + " of " + key + " expired at " + expiry
                            + " (CandidateInstanceExpireMinutes); register it again if it still applies");
            return;
        }
        // If the imported entry is a later registration of the same rule, import it, which renews the stored rule.
        merge(
                Kind.PROMOTION_RULES,
                "promotion rule of " + key,
                Optional.ofNullable(metadata().candidates().get(key))
                        .filter(stored -> stored.rule() != rule.rule()
                                || !stored.registeredAt().isBefore(rule.registeredAt()))
                        .map(stored -> stored.rule() == rule.rule()),
                new MetadataChange.RegisterCandidate(key, rule.rule(), rule.registeredAt()));
    }

    private void tag(ImportedTag tag) {
        InstanceKey key = key(tag.server());
        String value = text(tag.value());
        merge(
                Kind.TAGS,
                "tag " + tag.name() + " of " + key,
                Optional.ofNullable(metadata().tags().get(key))
                        .map(tags -> tags.get(tag.name()))
                        .map(value::equals),
                new MetadataChange.PutTag(key, name("tag", tag.name()), value));
    }

    private void hostname(ImportedHostname entry) {
        InstanceKey key = key(entry.server());
        merge(
                Kind.HOSTNAMES,
                "host name of " + key,
                Optional.ofNullable(metadata().unresolved().get(key)).map(entry.hostname()::equals),
                new MetadataChange.SetUnresolvedName(key, name("hostname", entry.hostname())));
    }

    private void alias(ImportedAlias entry) {
        String cluster = name("cluster", entry.cluster());
        String alias = name("alias", entry.alias());
        // Set no manual alias if DetectClusterAliasQuery provides the alias, because a manual alias would hide later
        // changes of the query's result.
        boolean isCurrent = draft.state()
                .clusters()
                .named(cluster)
                .filter(known -> known.alias().equals(alias))
                .isPresent();
        if ((entry.isDetected() || isCurrent)
                && !settings.get(ClassificationKeys.DETECT_CLUSTER_ALIAS_QUERY).isEmpty()) {
            draft.count(Kind.ALIASES, Result.UNCHANGED);
            return;
        }
        // Orchestrator can leave a manual alias on a primary that it has replaced. Importing that alias would publish
        // the replaced primary under it.
        if (InstanceKey.parse(cluster)
                .map(primary -> metadata().downtimes().get(primary))
                .filter(Downtime::isLostInRecovery)
                .isPresent()) {
            draft.skip(
                    Kind.ALIASES,
                    "The alias " + alias + " was not set for " + cluster
                            + ", which was lost in a recovery; check that the current primary has it");
            return;
        }
        Optional<String> holder = Stream.concat(
                        metadata().aliasOverrides().entrySet().stream(),
                        draft.state().clusters().byName().entrySet().stream()
                                .map(known -> Map.entry(
                                        known.getKey(), known.getValue().alias())))
                .filter(known ->
                        known.getValue().equals(alias) && !known.getKey().equals(cluster))
                .map(Map.Entry::getKey)
                .findFirst();
        if (holder.isPresent()) {
            draft.skip(
                    Kind.ALIASES,
                    "The alias " + alias + " was not set for " + cluster + ": it belongs to " + holder.get());
            return;
        }
        merge(
                Kind.ALIASES,
                "alias of " + cluster,
                Optional.ofNullable(metadata().aliasOverrides().get(cluster)).map(alias::equals),
                new MetadataChange.SetAliasOverride(cluster, alias));
    }

    private void pool(String pool, List<ImportedPoolMember> entries) {
        SortedSet<InstanceKey> members =
                entries.stream().map(entry -> key(entry.server())).collect(Collectors.toCollection(TreeSet::new));
        Instant at = time(entries.get(0).registeredAt());
        Instant expiry = at.plus(settings.duration(ClassificationKeys.INSTANCE_POOL_EXPIRY_MINUTES));
        if (!expiry.isAfter(now)) {
            draft.count(Kind.POOLS, Result.SKIPPED);
            return;
        }
        merge(
                Kind.POOLS,
                "pool " + pool,
                Optional.ofNullable(draft.state().registrations().pools().get(pool))
                        .filter(stored -> stored.expiresAt().isAfter(now)
                                && !(replace && stored.registeredAt().isBefore(at)))
                        .map(stored -> stored.members().equals(members)),
                new RegistrationChange.SubmitPool(name("pool", pool), members, at, expiry));
    }

    /**
     * Removes the downtimes and promotion rules that the imported servers no longer have in the system being imported.
     * A fenced server keeps its downtime.
     */
    private void removeEnded(ImportRequest request) {
        Set<String> downtimed = request.downtimes().stream()
                .filter(period -> period.ends().isAfter(now))
                .map(ImportedPeriod::server)
                .collect(Collectors.toSet());
        Set<String> serversWithRule =
                request.promotionRules().stream().map(ImportedRule::server).collect(Collectors.toSet());
        ServerStatuses statuses = draft.state().recoveries().servers();
        for (String server : request.servers()) {
            InstanceKey key = key(server);
            if (!downtimed.contains(server) && metadata().downtimes().containsKey(key) && !statuses.isFenced(key)) {
                draft.add(new MetadataChange.EndDowntime(key));
                draft.count(Kind.DOWNTIMES, Result.REMOVED);
            }
            if (!serversWithRule.contains(server) && metadata().candidates().containsKey(key)) {
                draft.add(new MetadataChange.WithdrawCandidate(key));
                draft.count(Kind.PROMOTION_RULES, Result.REMOVED);
            }
        }
    }
}
