package io.quorate.app.cluster;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** The settings of a sample configuration file in {@code conf/}, with JSON values. */
public final class SampleSettings {

    private static final String LISTENER_KEYS = "ListenAddress|AuthenticationMethod|HTTPAuth.*|UseSSL|SSL.*|RaftTLS.*";

    private SampleSettings() {}

    /**
     * Omits the listen address, TLS and authentication settings, so that a test can query nodes over plain HTTP. Only
     * the recommended sample keeps its {@code Durability}, because the tests of the others set up replication
     * themselves.
     */
    public static Map<String, String> withoutListenerSettings(String sampleFileName) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        JsonMapper.builder()
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                .build()
                .readTree(Path.of(System.getProperty("quorate.home", "."), "conf", sampleFileName)
                        .toFile())
                .properties()
                .forEach(entry -> settings.put(entry.getKey(), entry.getValue().toString()));
        settings.keySet().removeIf(key -> key.matches(LISTENER_KEYS));
        if (!sampleFileName.equals("quorate-recommended.conf.json")) {
            settings.remove("Durability");
        }
        return settings;
    }
}
