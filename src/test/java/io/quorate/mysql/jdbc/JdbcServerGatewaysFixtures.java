package io.quorate.mysql.jdbc;

import io.quorate.mysql.Accounts;
import io.quorate.mysql.MySqlSettings;
import java.time.InstantSource;
import java.util.List;

/** Test shorthands for {@link JdbcServerGateways}. */
public final class JdbcServerGatewaysFixtures {

    private JdbcServerGatewaysFixtures() {}

    public static JdbcServerGateways singleAccountGateways(MySqlSettings settings, InstantSource clock) {
        return new JdbcServerGateways(
                settings, key -> List.of(new Accounts.Account(settings.user(), settings.password())), clock);
    }
}
