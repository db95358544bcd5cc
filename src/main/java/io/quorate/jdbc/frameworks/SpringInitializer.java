package io.quorate.jdbc.frameworks;

import io.quorate.jdbc.QuorateDriver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Sets Spring Boot's driver class beside each Quorate URL, unless a class other than the wrapped driver's is set. */
public final class SpringInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final List<String> URL_KEYS =
            List.of("spring.datasource.url", "spring.flyway.url", "spring.liquibase.url");
    private static final Set<String> REPLACED_CLASSES =
            Set.of("", "com.mysql.cj.jdbc.Driver", "com.mysql.jdbc.Driver", "org.mariadb.jdbc.Driver");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        Map<String, Object> drivers = new HashMap<>();
        for (String urlKey : URL_KEYS) {
            String driverKey = urlKey.replace(".url", ".driver-class-name");
            if (new QuorateDriver().acceptsURL(valueOf(urlKey, environment))
                    && REPLACED_CLASSES.contains(valueOf(driverKey, environment))) {
                drivers.put(driverKey, QuorateDriver.class.getName());
            }
        }
        if (!drivers.isEmpty()) {
            environment.getPropertySources().addFirst(new MapPropertySource("quorate-jdbc", drivers));
        }
    }

    /** Unlike {@code getProperty}, tolerates a placeholder that a later property source defines. */
    private static String valueOf(String key, ConfigurableEnvironment environment) {
        return environment.resolvePlaceholders("${" + key + ":}").strip();
    }
}
