package io.quorate.config;

import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;

/** Checks HTTP security and metrics settings. A protection that is requested but cannot work is an error. */
final class HttpChecks {

    private HttpChecks() {}

    static void check(Configuration config, Checks checks) {
        String method = config.get(HttpSecurityKeys.AUTHENTICATION_METHOD);
        if ((method.equals("basic") || method.equals("multi"))
                && config.get(HttpSecurityKeys.HTTP_AUTH_USER).isEmpty()) {
            checks.error(
                    HttpSecurityKeys.HTTP_AUTH_USER,
                    "HTTPAuthUser is not set; AuthenticationMethod \"" + method + "\" needs an account",
                    HttpSecurityKeys.AUTHENTICATION_METHOD);
        }
        if (config.get(HttpSecurityKeys.USE_SSL)) {
            requireSet(HttpSecurityKeys.SSL_PRIVATE_KEY_FILE, HttpSecurityKeys.USE_SSL, config, checks);
            requireSet(HttpSecurityKeys.SSL_CERT_FILE, HttpSecurityKeys.USE_SSL, config, checks);
        }
        if (config.get(HttpSecurityKeys.USE_MUTUAL_TLS)
                && config.get(HttpSecurityKeys.SSL_VALID_OUS).isEmpty()) {
            checks.warn(
                    HttpSecurityKeys.SSL_VALID_OUS,
                    "SSLValidOUs is empty, so UseMutualTLS rejects every client; list the allowed organizational units",
                    HttpSecurityKeys.USE_MUTUAL_TLS);
        }
        if (!config.get(ProcessKeys.LISTEN_SOCKET).isEmpty() && config.get(HttpSecurityKeys.USE_SSL)) {
            checks.warn(
                    ProcessKeys.LISTEN_SOCKET, "ListenSocket is set, which turns UseSSL off", HttpSecurityKeys.USE_SSL);
        }
        MonitoringChecks.check(config, checks);
        if (!config.get(ProcessKeys.GRAPHITE_ADDR).isEmpty()
                && config.get(ProcessKeys.GRAPHITE_PATH).isEmpty()) {
            checks.error(
                    ProcessKeys.GRAPHITE_PATH,
                    "GraphitePath is not set; GraphiteAddr needs a prefix for metric names, such as"
                            + " \"quorate.{hostname}\"",
                    ProcessKeys.GRAPHITE_ADDR);
        }
        if (config.get(ProcessKeys.PREPEND_MESSAGES_WITH_ORC_IDENTITY).equals("custom")
                && config.get(ProcessKeys.CUSTOM_ORC_IDENTITY).isEmpty()) {
            checks.error(
                    ProcessKeys.CUSTOM_ORC_IDENTITY,
                    "CustomOrcIdentity is not set; PrependMessagesWithOrcIdentity \"custom\" needs it",
                    ProcessKeys.PREPEND_MESSAGES_WITH_ORC_IDENTITY);
        }
    }

    private static void requireSet(Key<String> key, Key<?> requiredBy, Configuration config, Checks checks) {
        if (config.get(key).isEmpty()) {
            checks.error(key, key + " is not set; " + requiredBy + " needs it", requiredBy);
        }
    }
}
