package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy.Source;
import io.quorate.control.diagnose.policy.Setting;
import io.quorate.control.observe.readmodel.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@ApiDoc("A cluster's effective settings and their origins.")
public record PolicyDocument(
        @ApiDoc("host:port of the primary; changes with a failover.")
        String cluster,

        @ApiDoc("Stable across failovers.") Optional<String> id,
        List<SettingDocument> settings) {

    @ApiDoc("One effective setting of a cluster.")
    public record SettingDocument(
            String name,
            String value,

            @ApiDoc("Whether the value is a cluster override or comes from the responding node's configuration.")
            Source source,

            @ApiDoc("The configuration keys that supply the value if the cluster has no override.")
            List<String> keys,

            @ApiDoc("The allowed values.") String expected,
            String description) {}

    @ApiDoc("The overrides of a cluster; they replace all existing ones.")
    public record PolicyRequest(
            @ApiDoc("Values by name, as strings.") Map<String, String> settings) {}

    @ApiDoc("Changes to a cluster's overrides; other overrides are kept.")
    public record PolicyChange(
            @ApiDoc("Values by name, as strings; null removes an override.") @JsonSetter(contentNulls = Nulls.SET)
            Map<String, Optional<String>> settings) {}

    public static PolicyDocument of(
            ClusterView cluster, ConfiguredPolicy configuredPolicy, Map<String, String> overrides) {
        ClusterPolicy policy = configuredPolicy.forCluster(overrides);
        Setting.Cluster clusterIdentity = new Setting.Cluster(cluster.name(), cluster.alias());
        return new PolicyDocument(
                cluster.name(),
                cluster.id(),
                Setting.ALL.stream()
                        .map(setting -> new SettingDocument(
                                setting.label(),
                                setting.valueIn(policy, clusterIdentity),
                                configuredPolicy.source(setting, overrides),
                                configuredPolicy.keys(setting),
                                setting.expectation(),
                                setting.description()))
                        .toList());
    }
}
