package io.quorate.adapters.kv.consul;

import io.quorate.model.Secret;
import java.net.URI;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The connection settings for Consul.
 *
 * @param agent from {@code ConsulScheme} and {@code ConsulAddress}, such as {@code http://127.0.0.1:8500}
 * @param token {@code ConsulAclToken}; may be empty
 * @param isCrossDataCenter {@code ConsulCrossDataCenterDistribution}: whether to write to every data center that the
 *     agent knows, instead of only its own
 */
public record ConsulSettings(URI agent, Secret token, boolean isCrossDataCenter, Optional<SSLContext> tls) {}
