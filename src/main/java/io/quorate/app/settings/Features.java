package io.quorate.app.settings;

import io.quorate.adapters.hooks.HookChecks;
import io.quorate.config.ConfigEnvironment;
import io.quorate.config.FeatureRules;
import io.quorate.control.diagnose.supervision.peers.PeerChecks;
import io.quorate.control.route.proxy.kinds.ProxyChecks;
import io.quorate.control.route.proxy.kinds.ProxyKinds;
import io.quorate.control.route.publishing.external.PublishingChecks;
import io.quorate.http.oidc.OidcChecks;
import io.quorate.service.users.UserChecks;
import java.util.List;

/** Collects the features' rules for the configuration, because the package {@code config} may not import them. */
public final class Features {

    public static final FeatureRules RULES = new FeatureRules(
            ProxyKinds.ALL,
            List.of(
                    PublishingChecks::check,
                    PeerChecks::check,
                    ProxyChecks::check,
                    UserChecks::check,
                    OidcChecks::check,
                    HookChecks::check));

    private Features() {}

    /** The environment in which this process loads its configuration. */
    public static ConfigEnvironment configEnvironment() {
        return ConfigEnvironment.ofProcess(RULES);
    }
}
