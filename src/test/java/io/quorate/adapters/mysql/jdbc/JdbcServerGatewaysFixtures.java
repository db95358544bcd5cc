package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.resolve.SystemNameService;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** Test shorthands for {@link JdbcServerGateways}. */
public final class JdbcServerGatewaysFixtures {

    private JdbcServerGatewaysFixtures() {}

    public static JdbcServerGateways singleAccountGateways(MySqlSettings settings, InstantSource clock) {
        return gateways(settings, key -> List.of(new Accounts.Account(settings.user(), settings.password())), clock);
    }

    /** Creates gateways that use the system's name service and have no registered names. */
    public static JdbcServerGateways gateways(MySqlSettings settings, Accounts accounts, InstantSource clock) {
        return new JdbcServerGateways(settings, accounts, Map::of, new SystemNameService(), clock);
    }
}
