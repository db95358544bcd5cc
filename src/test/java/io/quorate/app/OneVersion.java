package io.quorate.app;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Marks a test that does not depend on the server version. The test runs on one version, except in the {@code full}
 * profile, where it runs like an {@link EachVersion} test.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@MethodSource("io.quorate.demo.sandbox.TestServers#decisionVersions")
@interface OneVersion {}
