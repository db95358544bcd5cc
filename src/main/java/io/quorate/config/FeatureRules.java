package io.quorate.config;

import java.util.List;
import java.util.function.BiConsumer;

/**
 * The rules for the configuration that belong to higher layers.
 *
 * @param checks run in this order, after this package's own checks
 */
public record FeatureRules(List<? extends ProxySyntax> proxyKinds, List<BiConsumer<Configuration, Checks>> checks) {}
