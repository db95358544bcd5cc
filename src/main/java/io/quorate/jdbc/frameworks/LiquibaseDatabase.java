package io.quorate.jdbc.frameworks;

import io.quorate.jdbc.QuorateDriver;
import liquibase.database.core.UnsupportedDatabase;
import org.jspecify.annotations.Nullable;

/** Only names the driver. Liquibase then picks its own MySQL or MariaDB support by the server's name. */
public final class LiquibaseDatabase extends UnsupportedDatabase {

    @Override
    public String getShortName() {
        return "quorate";
    }

    @Override
    public @Nullable String getDefaultDriver(String url) {
        return new QuorateDriver().acceptsURL(url) ? QuorateDriver.class.getName() : null;
    }
}
