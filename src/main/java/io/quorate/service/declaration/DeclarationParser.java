package io.quorate.service.declaration;

import io.quorate.base.text.Suggestion;
import io.quorate.service.Rejected;
import io.quorate.service.declaration.DeclaredCluster.Server;
import io.quorate.service.declaration.DeclaredCluster.Value;
import io.quorate.service.declaration.DeclaredCluster.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the structure of a file. {@link DeclarationPlanner} checks the names and values. */
final class DeclarationParser {

    static final String CLUSTERS = "clusters";
    static final String ALIAS = "alias";
    static final String POLICY = "policy";
    static final String SERVERS = "servers";
    static final String PROMOTION_RULE = "promotionRule";
    static final String TAGS = "tags";

    /** Top-level keys with this prefix are ignored, so that they can hold YAML anchors. */
    private static final String EXTENSION_PREFIX = "x-";

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final Messages messages;

    private DeclarationParser(Messages messages) {
        this.messages = messages;
    }

    /**
     * Returns what could be read, and adds the mistakes to {@code messages}.
     *
     * @throws Rejected if nothing can be read
     */
    static List<DeclaredCluster> parse(String content, Messages messages) {
        String text = content.startsWith(BYTE_ORDER_MARK) ? content.substring(1) : content;
        Node root = JsonReader.isJson(text) ? JsonReader.read(text, messages) : YamlReader.read(text, messages);
        return new DeclarationParser(messages).clusters(root);
    }

    private List<DeclaredCluster> clusters(Node root) {
        if (!(root instanceof Node.Mapping mapping)) {
            throw messages.fatal(root.line(), "expected the key 'clusters', but found " + root.description());
        }
        Map<String, Node.Entry> entries = new LinkedHashMap<>(mapping.entries());
        entries.keySet().removeIf(key -> key.startsWith(EXTENSION_PREFIX));
        checkKeys(entries, List.of(CLUSTERS));
        Node.Entry clusters = entries.get(CLUSTERS);
        if (clusters == null) {
            throw messages.fatal(root.line(), "the key 'clusters' is missing");
        }
        if (!(clusters.value() instanceof Node.Sequence list)) {
            throw messages.fatal(
                    clusters.line(),
                    "'clusters' needs a list whose items start like '- alias: shop', but found "
                            + clusters.value().description());
        }
        List<DeclaredCluster> result = new ArrayList<>();
        for (Node item : list.items()) {
            if (item instanceof Node.Mapping cluster) {
                result.add(cluster(cluster));
            } else {
                messages.mistake(
                        item.line(), "expected a cluster, such as 'alias: shop', but found " + item.description());
            }
        }
        return result;
    }

    private DeclaredCluster cluster(Node.Mapping cluster) {
        checkKeys(cluster.entries(), List.of(ALIAS, POLICY, SERVERS));
        Optional<Node.Entry> servers = Optional.ofNullable(cluster.entries().get(SERVERS));
        return new DeclaredCluster(
                cluster.line(),
                Optional.ofNullable(cluster.entries().get(ALIAS)).flatMap(this::requiredValue),
                Optional.ofNullable(cluster.entries().get(POLICY)).map(this::policy),
                servers.map(entry -> children(entry, "db1:3306: {}")).orElse(Map.of()).values().stream()
                        .map(this::server)
                        .toList());
    }

    private Values policy(Node.Entry policy) {
        if (policy.value().isNull()) {
            messages.mistake(
                    policy.line(),
                    "'policy' is empty; write 'policy: {}' to remove all settings, or delete the line to keep them");
        }
        Map<String, Value> settings = new LinkedHashMap<>();
        children(policy, "recoverPrimary: true")
                .forEach((name, setting) -> requiredValue(setting).ifPresent(value -> settings.put(name, value)));
        return new Values(policy.line(), settings);
    }

    private Server server(Node.Entry server) {
        Map<String, Node.Entry> entries = children(server, "promotionRule: prefer");
        checkKeys(entries, List.of(PROMOTION_RULE, TAGS));
        Map<String, Value> tags = new LinkedHashMap<>();
        Optional.ofNullable(entries.get(TAGS))
                .map(entry -> children(entry, "role: reports"))
                .orElse(Map.of())
                .forEach((name, tag) -> value(tag).ifPresent(value -> tags.put(name, value)));
        return new Server(
                server.line(),
                server.key(),
                Optional.ofNullable(entries.get(PROMOTION_RULE)).flatMap(this::requiredValue),
                new Values(server.line(), tags));
    }

    private Map<String, Node.Entry> children(Node.Entry parent, String example) {
        if (parent.value() instanceof Node.Mapping mapping) {
            return mapping.entries();
        }
        if (!parent.value().isNull()) {
            messages.mistake(
                    parent.line(),
                    "'" + parent.key() + "' needs a map with entries such as '" + example + "', but found "
                            + parent.value().description());
        }
        return Map.of();
    }

    private Optional<Value> requiredValue(Node.Entry entry) {
        Optional<Value> value = value(entry);
        if (value.isPresent() && value.get().text().isBlank()) {
            messages.mistake(entry.line(), "'" + entry.key() + "' has no value; add one or delete the line");
            return Optional.empty();
        }
        return value;
    }

    private Optional<Value> value(Node.Entry entry) {
        if (entry.value() instanceof Node.Scalar scalar) {
            return Optional.of(new Value(entry.line(), scalar.isNull() ? "" : scalar.text(), scalar.isPlain()));
        }
        messages.mistake(
                entry.line(),
                "'" + entry.key() + "' needs a single value, but found "
                        + entry.value().description() + "; check the indentation, or put the value in quotes");
        return Optional.empty();
    }

    private void checkKeys(Map<String, Node.Entry> entries, List<String> knownKeys) {
        for (Node.Entry entry : entries.values()) {
            if (!knownKeys.contains(entry.key())) {
                messages.mistake(
                        entry.line(),
                        "unknown key '" + entry.key() + "'; "
                                + Suggestion.nearest(entry.key(), knownKeys, 2)
                                        .map(key -> "did you mean " + key + "?")
                                        .orElse("the keys at this level are: " + String.join(", ", knownKeys)));
            }
        }
    }
}
