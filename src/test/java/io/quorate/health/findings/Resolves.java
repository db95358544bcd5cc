package io.quorate.health.findings;

import io.quorate.model.findings.FindingCode;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a test that causes these findings, does what they recommend, and sees them end. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Resolves {
    FindingCode[] value();
}
