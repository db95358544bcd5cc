package io.quorate.adapters.mysql;

import io.quorate.model.Secret;
import java.util.Map;

/** Test shorthands for {@link MySqlSettings}. */
public final class MySqlSettingsFixtures {

    private MySqlSettingsFixtures() {}

    public static MySqlSettings withAccount(String user, Secret password) {
        return new MySqlSettings(
                user,
                password,
                MySqlSettings.TimeLimits.DEFAULT,
                MySqlSettings.Tls.DEFAULT,
                MySqlSettings.Probing.DEFAULT,
                MySqlSettings.NameResolution.DEFAULT);
    }

    public static MySqlSettings withTimeLimits(MySqlSettings base, MySqlSettings.TimeLimits newLimits) {
        return new MySqlSettings(
                base.user(),
                base.password(),
                newLimits,
                base.tls(),
                base.probing(),
                base.nameResolution(),
                base.bindAddress(),
                base.options());
    }

    public static MySqlSettings withTls(MySqlSettings base, MySqlSettings.Tls newTls) {
        return new MySqlSettings(
                base.user(),
                base.password(),
                base.limits(),
                newTls,
                base.probing(),
                base.nameResolution(),
                base.bindAddress(),
                base.options());
    }

    public static MySqlSettings withProbing(MySqlSettings base, MySqlSettings.Probing newProbing) {
        return new MySqlSettings(
                base.user(),
                base.password(),
                base.limits(),
                base.tls(),
                newProbing,
                base.nameResolution(),
                base.bindAddress(),
                base.options());
    }

    public static MySqlSettings withNameResolution(MySqlSettings base, MySqlSettings.NameResolution newNameResolution) {
        return new MySqlSettings(
                base.user(),
                base.password(),
                base.limits(),
                base.tls(),
                base.probing(),
                newNameResolution,
                base.bindAddress(),
                base.options());
    }

    public static MySqlSettings.Probing withQueries(MySqlSettings.Probing base, Map<UserQuery, String> newQueries) {
        return new MySqlSettings.Probing(
                newQueries, base.skipMaxScaleCheck(), base.dataCenter(), base.region(), base.environment());
    }
}
