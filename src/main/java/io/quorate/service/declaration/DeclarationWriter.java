package io.quorate.service.declaration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.control.diagnose.policy.Setting;
import io.quorate.model.InstanceKey;
import io.quorate.service.declaration.StoredClusters.Cluster;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Writes the stored state as a file. The file does not say which server is the primary, so a failover leaves it as is. */
final class DeclarationWriter {

    /** Text that YAML 1.1 and 1.2 both read as a string without quotes: a word, or an IPv4 address with a port. */
    private static final Pattern PLAIN_TEXT = Pattern.compile(
            "(?!(?i:y|n|yes|no|on|off|true|false|null)$)[A-Za-z][\\w.:/-]*+(?<!:)|\\d+\\.\\d+\\.\\d+\\.\\d+:\\d+");

    private static final Pattern NUMBER = Pattern.compile("0|[1-9]\\d{0,8}");

    private static final DumpSettings YAML = DumpSettings.builder()
            .setIndicatorIndent(2)
            .setIndentWithIndicator(true)
            .setSplitLines(false)
            .build();

    private static final ObjectWriter JSON = new ObjectMapper()
            .writer(new DefaultPrettyPrinter(Separators.createDefaultInstance()
                            .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                            .withObjectEmptySeparator(""))
                    .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE));

    private DeclarationWriter() {}

    static String write(StoredClusters stored, Collection<Cluster> clusters, boolean isJson) {
        Map<String, List<InstanceKey>> serversByClusterId = new HashMap<>();
        stored.view.serverKeys().stream()
                .sorted()
                .forEach(key -> stored.of(key)
                        .ifPresent(cluster -> serversByClusterId
                                .computeIfAbsent(cluster.id(), id -> new ArrayList<>())
                                .add(key)));
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ArrayNode items = root.putArray(DeclarationParser.CLUSTERS);
        clusters.stream()
                // A cluster whose servers were all forgotten is about to be removed.
                .filter(cluster -> serversByClusterId.containsKey(cluster.id()))
                .map(cluster -> toTree(stored, cluster, serversByClusterId.getOrDefault(cluster.id(), List.of())))
                .sorted(Comparator.comparing(DeclarationWriter::sortKey))
                .forEach(items::add);
        return isJson ? toJson(root) : toYaml(root);
    }

    private static String sortKey(JsonNode cluster) {
        return cluster.path(DeclarationParser.ALIAS).asText() + " "
                + cluster.path(DeclarationParser.SERVERS).fieldNames().next();
    }

    private static ObjectNode toTree(StoredClusters stored, Cluster cluster, List<InstanceKey> keys) {
        ObjectNode entry = JsonNodeFactory.instance.objectNode();
        cluster.alias().ifPresent(alias -> entry.put(DeclarationParser.ALIAS, alias));
        ObjectNode policy = entry.putObject(DeclarationParser.POLICY);
        cluster.settings().forEach((name, text) -> putSetting(policy, name, Setting.currentText(name, text)));
        ObjectNode servers = entry.putObject(DeclarationParser.SERVERS);
        for (InstanceKey key : keys) {
            ObjectNode server = servers.putObject(key.toUriAuthority());
            stored.permanentRule(key).ifPresent(rule -> server.put(DeclarationParser.PROMOTION_RULE, rule));
            stored.userTags(key)
                    .forEach((name, text) ->
                            server.withObjectProperty(DeclarationParser.TAGS).put(name, text));
        }
        return entry;
    }

    private static void putSetting(ObjectNode policy, String name, String text) {
        if (text.equals("true") || text.equals("false")) {
            policy.put(name, Boolean.parseBoolean(text));
        } else if (NUMBER.matcher(text).matches()) {
            policy.put(name, Integer.parseInt(text));
        } else {
            policy.put(name, text);
        }
    }

    private static String toJson(JsonNode root) {
        try {
            return JSON.writeValueAsString(root) + "\n";
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("could not write JSON to memory", e);
        }
    }

    private static String toYaml(JsonNode root) {
        return new Present(YAML)
                .emitToString(new Serialize(YAML).serializeOne(yamlNode(root)).iterator());
    }

    private static org.snakeyaml.engine.v2.nodes.Node yamlNode(JsonNode value) {
        if (value.isObject()) {
            List<NodeTuple> entries = value.propertyStream()
                    .map(entry -> new NodeTuple(yamlText(entry.getKey()), yamlNode(entry.getValue())))
                    .toList();
            return new MappingNode(Tag.MAP, entries, FlowStyle.BLOCK);
        }
        if (value.isArray()) {
            return new SequenceNode(
                    Tag.SEQ,
                    value.valueStream().map(DeclarationWriter::yamlNode).toList(),
                    FlowStyle.BLOCK);
        }
        return value.isTextual()
                ? yamlText(value.asText())
                : new ScalarNode(value.isBoolean() ? Tag.BOOL : Tag.INT, value.asText(), ScalarStyle.PLAIN);
    }

    private static ScalarNode yamlText(String text) {
        return new ScalarNode(
                Tag.STR, text, PLAIN_TEXT.matcher(text).matches() ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED);
    }
}
