package io.quorate.adapters.kv.etcd;

import io.quorate.model.Secret;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The connection settings for etcd.
 *
 * @param endpoints {@code EtcdAddress}: at least one member, such as {@code https://etcd1:2379}
 * @param user {@code EtcdUser}; empty if authentication is not used
 * @param password {@code EtcdPassword}
 */
public record EtcdSettings(List<URI> endpoints, String user, Secret password, Optional<SSLContext> tls) {

    /** Why a client certificate with a Common Name may be refused, and the remedy. */
    public static final String COMMON_NAME_HINT = "With authentication enabled, etcd's HTTP gateway refuses client"
            + " certificates that have a Common Name (CN). Set EtcdCertFile to a certificate without a CN, and"
            + " log in with EtcdUser and EtcdPassword";

    public EtcdSettings {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("EtcdAddress is empty: specify at least one etcd member");
        }
    }
}
