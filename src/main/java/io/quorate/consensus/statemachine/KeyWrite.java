package io.quorate.consensus.statemachine;

import java.util.Optional;

/**
 * A write to one key.
 *
 * @param revision shared by all keys that were written together
 * @param value empty if the key was deleted
 */
public record KeyWrite(long revision, String key, Optional<String> value) {}
