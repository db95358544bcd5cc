package io.quorate.service.imports;

import static io.quorate.service.imports.ImportDraft.parseKey;
import static io.quorate.service.imports.ImportDraft.requireValidName;
import static io.quorate.service.imports.ImportDraft.requireValidTime;
import static io.quorate.service.imports.ImportDraft.truncate;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.consensus.statemachine.tags.MarkText;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.service.ReservedState;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.api.v2.ImportRequest.ImportedAlias;
import io.quorate.service.api.v2.ImportRequest.ImportedHostname;
import io.quorate.service.api.v2.ImportRequest.ImportedPeriod;
import io.quorate.service.api.v2.ImportRequest.ImportedPoolMember;
import io.quorate.service.api.v2.ImportRequest.ImportedRule;
import io.quorate.service.api.v2.ImportRequest.ImportedTag;
import io.quorate.service.imports.ImportDraft.Kind;
import io.quorate.service.imports.ImportDraft.Result;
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
        request.downtimes().forEach(this::importDowntime);
        request.maintenances().forEach(this::importMaintenance);
        request.promotionRules().forEach(this::importPromotionRule);
        request.tags().forEach(this::importTag);
        request.hostnames().forEach(this::importHostname);
        request.aliases().forEach(this::importAlias);
        request.poolMembers().stream()
                .collect(Collectors.groupingBy(ImportedPoolMember::pool, TreeMap::new, Collectors.toList()))
                .forEach(this::importPool);
        if (replace) {
            removeObsoleteEntries(request);
        }
    }

    private ServerMetadata metadata() {
        return draft.state().metadata();
    }

    /** @param isSame whether the stored entry equals the imported one; empty if none is stored */
    private void merge(Kind kind, String subject, Optional<Boolean> isSame, Change change) {
        if (isSame.orElse(false)) {
            draft.count(kind, Result.UNCHANGED);
        } else if (isSame.isEmpty() || replace) {
            draft.add(change);
            draft.count(kind, Result.IMPORTED);
        } else {
            draft.skip(
                    kind,
                    "Kept the stored " + subject + ", which differs from the imported entry; --replace overwrites it");
        }
    }

    private void importDowntime(ImportedPeriod period) {
        InstanceKey key = parseKey(period.server());
        String owner = truncate(period.owner());
        String reason = truncate(period.reason());
        Downtime downtime = new Downtime(
                key,
                owner,
                reason,
                requireValidTime(period.begins()),
                requireValidTime(period.ends()),
                MarkText.isLostInRecovery(reason),
                MarkText.jobOfDowntime(owner, reason));
        if (!downtime.isActiveAt(now)) {
            draft.count(Kind.DOWNTIMES, Result.SKIPPED);
            return;
        }
        // Orchestrator also sets lost-in-recovery, and its replaced primaries must stay marked after the import.
        if (downtime.isSetByJob()) {
            draft.refuse(
                    Kind.DOWNTIMES, "The downtime of " + key + " was not imported: Quorate uses its reason for jobs");
            return;
        }
        if (hasQuoratesDowntime(key)) {
            draft.skip(Kind.DOWNTIMES, "Kept the downtime that Quorate has set for " + key);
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

    /** Whether the server has the downtime of a job, or of a recovery that Quorate has run. */
    private boolean hasQuoratesDowntime(InstanceKey key) {
        Downtime stored = metadata().downtimes().get(key);
        return stored != null
                && stored.isActiveAt(now)
                && (stored.isSetByJob()
                        || (stored.isLostInRecovery()
                                && draft.state()
                                        .recoveries()
                                        .serverStatuses()
                                        .of(key)
                                        .isPresent()));
    }

    /** A stored maintenance is never replaced: it may be the lock of a running operation. */
    private void importMaintenance(ImportedPeriod period) {
        InstanceKey key = parseKey(period.server());
        if (!requireValidTime(period.ends()).isAfter(now)) {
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
                        key, truncate(period.owner()), truncate(period.reason()), now, Optional.of(period.ends())));
    }

    private void importPromotionRule(ImportedRule rule) {
        InstanceKey key = parseKey(rule.server());
        Instant expiry = requireValidTime(rule.registeredAt())
                .plus(settings.duration(RecoveryKeys.CANDIDATE_INSTANCE_EXPIRE_MINUTES));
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

    private void importTag(ImportedTag tag) {
        InstanceKey key = parseKey(tag.server());
        String value = truncate(tag.value());
        Change change = new MetadataChange.PutTag(key, requireValidName("tag", tag.name()), value);
        Optional<String> refusal = new ReservedState(draft.state()).refusal(change);
        if (refusal.isPresent()) {
            draft.refuse(Kind.TAGS, "A tag was not imported: " + refusal.get());
            return;
        }
        merge(
                Kind.TAGS,
                "tag " + tag.name() + " of " + key,
                Optional.ofNullable(draft.state().tagsOf(key).get(tag.name())).map(value::equals),
                change);
    }

    private void importHostname(ImportedHostname entry) {
        InstanceKey key = parseKey(entry.server());
        merge(
                Kind.HOSTNAMES,
                "host name of " + key,
                Optional.ofNullable(metadata().hostnameOverrides().get(key)).map(entry.hostname()::equals),
                new MetadataChange.SetHostnameOverride(key, requireValidName("hostname", entry.hostname())));
    }

    private void importAlias(ImportedAlias entry) {
        String cluster = requireValidName("cluster", entry.cluster());
        String alias = requireValidName("alias", entry.alias());
        // Set no manual alias if DetectClusterAliasQuery provides the alias, because a manual alias would hide later
        // changes of the query's result.
        boolean isCurrentAlias = draft.state()
                .clusters()
                .findByName(cluster)
                .filter(knownCluster -> knownCluster.alias().equals(alias))
                .isPresent();
        if ((entry.isDetected() || isCurrentAlias)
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
            draft.refuse(
                    Kind.ALIASES,
                    "The alias " + alias + " was not set for " + cluster
                            + ", which was lost in a recovery; check that the current primary has it");
            return;
        }
        Optional<String> aliasOwner = Stream.concat(
                        metadata().aliasOverrides().entrySet().stream(),
                        draft.state().clusters().byName().entrySet().stream()
                                .map(knownCluster -> Map.entry(
                                        knownCluster.getKey(),
                                        knownCluster.getValue().alias())))
                .filter(knownCluster -> knownCluster.getValue().equals(alias)
                        && !knownCluster.getKey().equals(cluster))
                .map(Map.Entry::getKey)
                .findFirst();
        if (aliasOwner.isPresent()) {
            draft.refuse(
                    Kind.ALIASES,
                    "The alias " + alias + " was not set for " + cluster + ": it belongs to " + aliasOwner.get());
            return;
        }
        merge(
                Kind.ALIASES,
                "alias of " + cluster,
                Optional.ofNullable(metadata().aliasOverrides().get(cluster)).map(alias::equals),
                new MetadataChange.SetAliasOverride(cluster, alias));
    }

    private void importPool(String pool, List<ImportedPoolMember> entries) {
        SortedSet<InstanceKey> members =
                entries.stream().map(entry -> parseKey(entry.server())).collect(Collectors.toCollection(TreeSet::new));
        Instant registeredAt = requireValidTime(entries.get(0).registeredAt());
        Instant expiry = registeredAt.plus(settings.duration(ClassificationKeys.INSTANCE_POOL_EXPIRY_MINUTES));
        if (!expiry.isAfter(now)) {
            draft.count(Kind.POOLS, Result.SKIPPED);
            return;
        }
        merge(
                Kind.POOLS,
                "pool " + pool,
                Optional.ofNullable(draft.state().registrations().pools().get(pool))
                        .filter(stored -> stored.expiresAt().isAfter(now)
                                && !(replace && stored.registeredAt().isBefore(registeredAt)))
                        .map(stored -> stored.members().equals(members)),
                new RegistrationChange.SubmitPool(requireValidName("pool", pool), members, registeredAt, expiry));
    }

    /**
     * Removes the downtimes and promotion rules that the imported servers no longer have in the system being imported.
     * A fenced server keeps its downtime.
     */
    private void removeObsoleteEntries(ImportRequest request) {
        Set<String> downtimedServers = request.downtimes().stream()
                .filter(period -> period.ends().isAfter(now))
                .map(ImportedPeriod::server)
                .collect(Collectors.toSet());
        Set<String> serversWithRule =
                request.promotionRules().stream().map(ImportedRule::server).collect(Collectors.toSet());
        ServerStatuses statuses = draft.state().recoveries().serverStatuses();
        for (String server : request.servers()) {
            InstanceKey key = parseKey(server);
            if (!downtimedServers.contains(server)
                    && metadata().downtimes().containsKey(key)
                    && !statuses.isFenced(key)
                    && !hasQuoratesDowntime(key)) {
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
