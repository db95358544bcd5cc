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
@Says("The settings that hold for one cluster, and who decides on each.")
public record PolicyDocument(
        @Says("host:port of its head; changes with a failover.")
        String cluster,

        @Says("Stays the same when its head changes.") Optional<String> id,
        List<SettingDocument> settings) {

    /** One setting. */
    @Says("One setting as it holds for a cluster.")
    public record SettingDocument(
            String name,
            String value,

            @Says("Whether it was set for the cluster alone, or stands in the configuration of the node that answers.")
            Source source,

            @Says("The keys of the configuration that decide where nothing is set for a cluster.")
            List<String> keys,

            @Says("What it may be.") String expected,
            String description) {}

    /** Settings to be made, and no others. */
    @Says("What is to be set for a cluster alone; everything else is as configured.")
    public record PolicyRequest(
            @Says("Name to value, all as texts.") Map<String, String> settings) {}

    /** Settings to be changed. */
    @Says("What is to be changed in the policy of a cluster; everything else stays as it is.")
    public record PolicyChange(
            @Says("Name to value, all as texts; null for what is to be as configured again.")
            @JsonSetter(contentNulls = Nulls.SET)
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
