package io.quorate.control.route.proxy.kinds;

import static io.quorate.config.keys.ProxyKeys.PROXIES;
import static io.quorate.config.keys.ProxyKeys.TIMEOUT_MILLISECONDS;

import io.quorate.config.Checks;
import io.quorate.config.Configuration;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.model.proxies.ProxyDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks the proxies of all keys together, so that none overwrites the route or status of another. */
public final class ProxyChecks {

    private ProxyChecks() {}

    public static void check(Configuration config, Checks checks) {
        Map<List<String>, String> nameByPart = new HashMap<>();
        for (ProxyKind kind : ProxyKinds.ALL) {
            List<ProxyDefinition> fromOwnKeys = kind.fromOwnKeys(config);
            fromOwnKeys.forEach(proxy -> kind.check(proxy)
                    .forEach(problem -> checks.error(
                            PROXIES,
                            "The keys that define the proxy \"" + proxy.name() + "\" are not valid: " + problem)));
            fromOwnKeys.stream()
                    .map(ProxyDefinition::name)
                    .filter(config.get(PROXIES)::containsKey)
                    .forEach(name -> checks.error(
                            PROXIES, "Proxies: other keys already define a proxy \"" + name + "\"; rename this one"));
            Stream.concat(config.get(PROXIES).values().stream(), fromOwnKeys.stream())
                    .filter(proxy -> proxy.type().equals(kind.type())
                            && kind.check(proxy).isEmpty())
                    .forEach(proxy -> {
                        for (String part : partsOf(kind, proxy, config)) {
                            String other = nameByPart.putIfAbsent(List.of(proxy.address(), part), proxy.name());
                            if (other != null && !other.equals(proxy.name())) {
                                checks.error(
                                        PROXIES,
                                        "Proxies: \"" + other + "\" and \"" + proxy.name() + "\" both control " + part
                                                + " at " + proxy.address() + "; give each cluster its own");
                            }
                        }
                    });
        }
    }

    /** A pattern stands in for the aliases that it matches, so two different patterns that overlap are not detected. */
    private static List<String> partsOf(ProxyKind kind, ProxyDefinition definition, Configuration config) {
        return definition.clusters().stream()
                .map(entry -> entry.replaceFirst("^alias=", ""))
                .flatMap(alias -> {
                    try (Proxy proxy = kind.open(definition, alias, config.duration(TIMEOUT_MILLISECONDS))) {
                        return proxy.parts().stream();
                    }
                })
                .toList();
    }
}
