package io.quorate.config.keys;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All configuration keys. Loading this class validates them: a duplicate name, or an alias whose target is missing or
 * has another type, is a programming error and stops the program.
 */
public final class Catalogue {

    private static final List<Area> AREAS = List.of(
            ProcessKeys.AREA,
            BackendKeys.AREA,
            TopologyKeys.AREA,
            DiscoveryKeys.AREA,
            ClassificationKeys.AREA,
            RecoveryKeys.AREA,
            DurabilityKeys.AREA,
            RepairKeys.AREA,
            DrillKeys.AREA,
            HookKeys.AREA,
            ProxyKeys.AREA,
            AlertKeys.AREA,
            RaftKeys.AREA,
            HttpSecurityKeys.AREA,
            UserKeys.AREA,
            OidcKeys.AREA,
            PublishingKeys.AREA,
            PseudoGtidKeys.AREA,
            AgentKeys.AREA,
            AliasKeys.AREA,
            RetiredKeys.AREA);

    private static final Map<String, Key<?>> BY_NAME = indexByName();
    private static final Map<String, Key<?>> BY_LOWER_CASE = indexByLowerCaseName();

    static {
        BY_NAME.values().forEach(Catalogue::validate);
    }

    private Catalogue() {}

    /** The groups of related keys, in the order of the manual. */
    public static List<Area> areas() {
        return AREAS;
    }

    /** All keys in the order of the manual. */
    public static Collection<Key<?>> keys() {
        return BY_NAME.values();
    }

    /** Finds a key by its exact spelling. */
    public static Optional<Key<?>> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Finds a key regardless of case, preferring the exact spelling. */
    public static Optional<Key<?>> findIgnoringCase(String name) {
        return find(name).or(() -> Optional.ofNullable(BY_LOWER_CASE.get(toLowerCase(name))));
    }

    /** Finds a key by its exact spelling, and throws {@link IllegalArgumentException} if there is none. */
    public static Key<?> get(String name) {
        return find(name).orElseThrow(() -> new IllegalArgumentException("No configuration key " + name));
    }

    /** The keys that decide what a leader does to the servers, and that should therefore be equal on all nodes. */
    public static List<Key<?>> safetyKeys() {
        return Stream.of(RecoveryKeys.AREA, DurabilityKeys.AREA, RepairKeys.AREA, HookKeys.AREA, ProxyKeys.AREA)
                .flatMap(area -> area.keys().stream())
                .filter(Key::isImplemented)
                .toList();
    }

    private static Map<String, Key<?>> indexByName() {
        Map<String, Key<?>> keys = new LinkedHashMap<>();
        for (Area area : AREAS) {
            for (Key<?> key : area.keys()) {
                if (keys.put(key.name(), key) != null) {
                    throw new IllegalStateException("Key " + key.name() + " is listed twice");
                }
            }
        }
        return Collections.unmodifiableMap(keys);
    }

    private static Map<String, Key<?>> indexByLowerCaseName() {
        Map<String, Key<?>> keys = new LinkedHashMap<>();
        // If two names differ only in case, one of them is an alias. The real key is listed first, so putIfAbsent keeps
        // it.
        BY_NAME.values().forEach(key -> keys.putIfAbsent(toLowerCase(key.name()), key));
        return Collections.unmodifiableMap(keys);
    }

    private static void validate(Key<?> key) {
        key.aliasTarget().ifPresent(name -> {
            Key<?> target = get(name);
            if (target.type() != key.type() || !target.isNeitherAliasNorObsolete()) {
                throw new IllegalStateException(key.name() + " cannot be an alias of " + name
                        + ", which has another type, is obsolete or is itself an alias");
            }
        });
        if (key.type() == KeyType.WORD && !key.allowedWords().contains(key.defaultValue())) {
            throw new IllegalStateException(key.name() + ": the default is not one of the allowed words");
        }
    }

    private static String toLowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
