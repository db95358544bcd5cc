package io.quorate.service.declaration;

import static io.quorate.service.declaration.DeclarationParser.ALIAS;
import static io.quorate.service.declaration.DeclarationParser.POLICY;
import static io.quorate.service.declaration.DeclarationParser.PROMOTION_RULE;
import static io.quorate.service.declaration.DeclarationParser.TAGS;

import io.quorate.base.text.Suggestion;
import io.quorate.consensus.statemachine.ClusterChange.ApplyDeclaration.ClusterEdit;
import io.quorate.consensus.statemachine.MetadataChange.DeleteTag;
import io.quorate.consensus.statemachine.MetadataChange.PutTag;
import io.quorate.consensus.statemachine.MetadataChange.SetPermanentRule;
import io.quorate.consensus.statemachine.MetadataChange.WithdrawCandidate;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.diagnose.policy.Setting;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.service.Clusters;
import io.quorate.service.Rejected;
import io.quorate.service.Tags;
import io.quorate.service.api.v2.DeclarationDocuments.DeclaredChange;
import io.quorate.service.declaration.DeclaredCluster.Server;
import io.quorate.service.declaration.DeclaredCluster.Value;
import io.quorate.service.declaration.DeclaredCluster.Values;
import io.quorate.service.declaration.StoredClusters.Cluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Compares one declared cluster with the stored state. Only values that differ are validated, so an exported file
 * applies even if the configuration would no longer accept one of its values.
 */
final class DeclarationPlanner {

    private static final Pattern LEADING_ZERO = Pattern.compile("0\\d+");
    private static final Set<String> CAPITALIZED_FLAGS = Set.of("True", "TRUE", "False", "FALSE");
    private static final Map<String, Boolean> YAML_1_1_FLAGS =
            Map.of("yes", true, "on", true, "no", false, "off", false);

    /** @param line where the cluster's entry starts */
    record Plan(int line, ClusterEdit edit, List<DeclaredChange> changes) {}

    private final Clusters clusters;
    private final StoredClusters stored;
    private final Messages messages;
    private final Map<String, Integer> linesByNewAlias;
    private final DeclaredCluster declared;
    private final Cluster cluster;

    private final List<DeclaredChange> changes = new ArrayList<>();
    private final SortedMap<String, String> settings = new TreeMap<>();
    private final List<SetPermanentRule> rules = new ArrayList<>();
    private final List<WithdrawCandidate> withdrawnRules = new ArrayList<>();
    private final List<PutTag> putTags = new ArrayList<>();
    private final List<DeleteTag> deletedTags = new ArrayList<>();

    /** @param linesByNewAlias shared by the planners of one file */
    DeclarationPlanner(
            Clusters clusters,
            StoredClusters stored,
            Messages messages,
            Map<String, Integer> linesByNewAlias,
            DeclaredCluster declared,
            Cluster cluster) {
        this.clusters = clusters;
        this.stored = stored;
        this.messages = messages;
        this.linesByNewAlias = linesByNewAlias;
        this.declared = declared;
        this.cluster = cluster;
    }

    Plan plan(Map<InstanceKey, Server> servers) {
        Optional<String> newAlias = declared.alias().flatMap(this::planAlias);
        declared.policy().ifPresent(this::planPolicy);
        servers.forEach((key, server) -> {
            planRule(key, server);
            planTags(key, server.tags());
        });
        return new Plan(
                declared.line(),
                new ClusterEdit(cluster.id(), newAlias, settings, rules, withdrawnRules, putTags, deletedTags),
                changes);
    }

    private Optional<String> planAlias(Value value) {
        Optional<String> newAlias = changedText(value, cluster.alias());
        newAlias.ifPresent(alias -> {
            checkAlias(value.line(), alias);
            record(Optional.empty(), ALIAS, cluster.alias(), newAlias);
        });
        return newAlias;
    }

    /** An alias never moves between clusters in one step, because proxies find the primary by its alias. */
    private void checkAlias(int line, String alias) {
        Integer firstLine = linesByNewAlias.putIfAbsent(alias, line);
        if (firstLine != null) {
            messages.mistake(line, "the alias '" + alias + "' is already on line " + firstLine);
        }
        Optional<String> problem = Optional.empty();
        try {
            clusters.requireUsableAlias(cluster.name(), alias);
        } catch (Rejected e) {
            problem = Optional.ofNullable(e.getMessage());
        }
        problem.ifPresent(text -> messages.mistake(line, text));
    }

    private void planPolicy(Values policy) {
        policy.byName().forEach((name, value) -> {
            Optional<String> before = Optional.ofNullable(cluster.settings().get(name));
            changedText(withStandardFlag(name, value), before).ifPresent(text -> {
                settingError(name, text).ifPresent(error -> messages.mistake(value.line(), error));
                settings.put(name, text);
                record(Optional.empty(), POLICY + "." + name, before, Optional.of(text));
            });
        });
        cluster.settings().forEach((name, text) -> {
            if (!policy.byName().containsKey(name)) {
                settings.put(name, "");
                record(Optional.empty(), POLICY + "." + name, Optional.of(text), Optional.empty());
            }
        });
        Map<String, String> declaredSettings = new TreeMap<>();
        policy.byName()
                .forEach(
                        (name, value) -> declaredSettings.put(name, value.text().strip()));
        if (durability(cluster.settings()).isLossless()
                && !durability(declaredSettings).isManaged()) {
            messages.warn(
                    declared.line(),
                    cluster.label() + " becomes unmanaged, but semi-sync stays on with a timeout of 49 days. Quorate no"
                            + " longer enables it on a restarted replica, so commits can hang. Keep 'durability', or"
                            + " apply 'durability: async' first to turn semi-sync off");
        }
    }

    private DurabilityPolicy durability(Map<String, String> clusterSettings) {
        return clusters.configuredPolicy()
                .forCluster(clusterSettings)
                .recovery()
                .durability();
    }

    /**
     * YAML also spells a boolean {@code True} or {@code TRUE}. The words of YAML 1.1, which Ansible uses, count only for
     * a Boolean setting, because {@code off} can be the value of another setting.
     */
    private static Value withStandardFlag(String name, Value value) {
        Boolean flag = YAML_1_1_FLAGS.get(value.text().toLowerCase(Locale.ROOT));
        if (flag != null && Setting.byLabel(name).filter(Setting::isFlag).isPresent()) {
            return new Value(value.line(), flag.toString(), true);
        }
        return value.isPlain() && CAPITALIZED_FLAGS.contains(value.text()) && !isPattern(name)
                ? new Value(value.line(), value.text().toLowerCase(Locale.ROOT), true)
                : value;
    }

    private static boolean isPattern(String setting) {
        return setting.equals(Setting.NEVER_PROMOTE.label());
    }

    private Optional<String> settingError(String name, String text) {
        if (Setting.byLabel(name).isEmpty()) {
            List<String> labels = Setting.ALL.stream().map(Setting::label).toList();
            return Optional.of("there is no setting '" + name + "'; "
                    + Suggestion.nearest(name, labels, 3)
                            .map(label -> "did you mean " + label + "?")
                            .orElse("quorate-client policy CLUSTER lists the settings"));
        }
        if (LEADING_ZERO.matcher(text).matches() && !isPattern(name)) {
            return Optional.of("'" + name + "' is '" + text + "', which some YAML tools read as an octal number;"
                    + " remove the leading zero");
        }
        return clusters.configuredPolicy().checkOverride(name, text).objection();
    }

    private void planRule(InstanceKey key, Server server) {
        Optional<PromotionRule> rule = server.promotionRule().flatMap(this::parseRule);
        Optional<String> before = stored.permanentRule(key);
        Optional<String> after = rule.map(PromotionRule::apiName);
        Optional<String> otherTemporaryRule = Optional.ofNullable(
                        stored.state.metadata().candidates().get(key))
                .map(ServerMetadata.Candidate::rule)
                .filter(temporary -> rule.isPresent() && temporary != rule.get())
                .map(PromotionRule::apiName);
        if (before.equals(after)) {
            otherTemporaryRule.ifPresent(temporary -> messages.warn(
                    server.line(),
                    key + " has the temporary rule " + temporary + ", which overrides this one until it expires"));
            return;
        }
        rules.add(new SetPermanentRule(key, rule));
        record(Optional.of(key), PROMOTION_RULE, before, after);
        // An older temporary rule would hide the new rule: a server just declared must_not could still be promoted.
        if (otherTemporaryRule.isPresent()) {
            withdrawnRules.add(new WithdrawCandidate(key));
            record(Optional.of(key), "temporaryPromotionRule", otherTemporaryRule, Optional.empty());
        }
    }

    private Optional<PromotionRule> parseRule(Value value) {
        Optional<PromotionRule> rule =
                PromotionRule.parse(value.text().strip()).filter(parsed -> parsed != PromotionRule.MUST);
        if (rule.isEmpty()) {
            messages.mistake(
                    value.line(),
                    "'promotionRule' is '" + value.text() + "'; expected prefer, neutral, prefer_not or must_not");
        }
        return rule;
    }

    private void planTags(InstanceKey key, Values tags) {
        SortedMap<String, String> current = stored.userTags(key);
        tags.byName().forEach((name, value) -> {
            Optional<String> before = Optional.ofNullable(current.get(name));
            changedText(value, before).ifPresent(text -> {
                tagError(name, text, value.isPlain()).ifPresent(error -> messages.mistake(value.line(), error));
                putTags.add(new PutTag(key, name, text));
                record(Optional.of(key), TAGS + "." + name, before, Optional.of(text));
            });
        });
        current.forEach((name, text) -> {
            if (!tags.byName().containsKey(name)) {
                deletedTags.add(new DeleteTag(key, name));
                record(Optional.of(key), TAGS + "." + name, Optional.of(text), Optional.empty());
            }
        });
    }

    private static Optional<String> tagError(String name, String text, boolean isPlain) {
        if (ReservedTags.findSimilar(name).isPresent()) {
            return Optional.of(
                    "Quorate sets the tag '" + name + "' itself, so a file cannot declare it; delete the line");
        }
        if (!Tags.isValidName(name)) {
            return Optional.of("the tag name is '" + name + "'; expected " + Tags.NAME_RULE);
        }
        // In {role:reports}, YAML reads one key without a value.
        if (isPlain && text.isEmpty() && name.contains(":")) {
            return Optional.of("the tag '" + name + "' has no value; put a space after the colon");
        }
        return text.length() > Tags.MAX_VALUE_LENGTH
                ? Optional.of("the value of the tag '" + name + "' has " + text.length()
                        + " characters; expected at most " + Tags.MAX_VALUE_LENGTH)
                : Optional.empty();
    }

    /** The text to store, without surrounding white space; empty if it is stored already. */
    private static Optional<String> changedText(Value value, Optional<String> storedText) {
        String text = value.text().strip();
        return storedText.map(String::strip).equals(Optional.of(text)) ? Optional.empty() : Optional.of(text);
    }

    private void record(Optional<InstanceKey> server, String field, Optional<String> before, Optional<String> after) {
        String label = declared.alias().map(alias -> alias.text().strip()).orElse(cluster.label());
        changes.add(new DeclaredChange(label, cluster.id(), server.map(InstanceKey::toString), field, before, after));
    }
}
