package io.quorate.model;

/** What is known about a claim. Only {@link #PROVEN} permits an automatic action. */
public enum Evidence {
    PROVEN,
    REFUTED,
    UNKNOWN
}
