package io.quorate.config;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.UserKeys;
import io.quorate.model.Secret;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds every {@link Secret} of a configuration, however deeply it is nested, so that it can be masked. The search uses
 * reflection, so that a new type of value needs no code here.
 */
public final class SecretSearch {

    private final Set<String> texts = new TreeSet<>();
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    private SecretSearch() {}

    /** @throws IllegalArgumentException with a message for the operator if a file of credentials has become unusable */
    public static Set<String> textsOf(Configuration config) {
        SecretSearch secrets = new SecretSearch();
        Catalogue.keys().forEach(key -> secrets.search(config.get(key)));
        // The values of these two keys are plain text, from which secrets are made later.
        secrets.search(CredentialSets.accounts(config, (user, password) -> password));
        secrets.texts.addAll(config.get(UserKeys.USERS).values());
        return secrets.texts;
    }

    private void search(@Nullable Object value) {
        if (value == null || !visited.add(value)) {
            return;
        }
        switch (value) {
            case Secret secret -> texts.add(secret.reveal());
            case HookDefinition.Webhook webhook -> texts.addAll(webhook.secretTexts());
            case Optional<?> optional -> optional.ifPresent(this::search);
            case Collection<?> items -> items.forEach(this::search);
            case Map<?, ?> map -> {
                map.keySet().forEach(this::search);
                map.values().forEach(this::search);
            }
            case Object[] items -> Arrays.stream(items).forEach(this::search);
            default -> searchFields(value);
        }
    }

    private void searchFields(Object value) {
        for (Class<?> type = value.getClass(); type.getName().startsWith("io.quorate."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    search(read(field, value));
                }
            }
        }
    }

    private static @Nullable Object read(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
        }
    }
}
