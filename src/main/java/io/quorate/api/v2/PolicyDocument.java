package io.quorate.api.v2;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.policy.ClusterPolicy;
import io.quorate.policy.ConfiguredPolicy;
import io.quorate.policy.ConfiguredPolicy.Source;
import io.quorate.policy.Setting;
import io.quorate.readmodel.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings that hold for one cluster. */
@Says("A cluster's effective settings and their origins.")
public record PolicyDocument(
        @Says("host:port of the primary; changes with a failover.")
        String cluster,

        @Says("Stable across failovers.") Optional<String> id,
        List<SettingDocument> settings) {

    /** One setting. */
    @Says("One effective setting of a cluster.")
    public record SettingDocument(
            String name,
            String value,

            @Says("Whether the value is a cluster override or comes from the responding node's configuration.")
            Source source,

            @Says("The configuration keys that apply without an override.")
            List<String> keys,

            @Says("The allowed values.") String expected,
            String description) {}

    /** Settings to be made, and no others. */
    @Says("The overrides of a cluster; they replace all existing ones.")
    public record PolicyRequest(
            @Says("Values by name, as strings.") Map<String, String> settings) {}

    /** Settings to be changed. */
    @Says("Changes to a cluster's overrides; other overrides are kept.")
    public record PolicyChange(
            @Says("Values by name, as strings; null removes an override.") @JsonSetter(contentNulls = Nulls.SET)
            Map<String, Optional<String>> settings) {}

    /** @param settings what is set for the cluster alone */
    public static PolicyDocument of(ClusterView cluster, ConfiguredPolicy configured, Map<String, String> settings) {
        ClusterPolicy policy = configured.forCluster(settings);
        Setting.Cluster names = new Setting.Cluster(cluster.name(), cluster.alias());
        return new PolicyDocument(
                cluster.name(),
                cluster.id(),
                Setting.ALL.stream()
                        .map(setting -> new SettingDocument(
                                setting.label(),
                                setting.in(policy, names),
                                configured.source(setting, settings),
                                configured.keys(setting),
                                setting.expectation(),
                                setting.description()))
                        .toList());
    }
}
