package io.quorate.adapters.mysql;

import io.quorate.model.Verdict;

/** For tests that change a server without the write gate. */
public final class TestPermits {

    public static final WritePermit WRITE = new WritePermit() {};
    public static final SuperReadOnlyPermit CLEAR = superReadOnly(Verdict.allowed());

    private TestPermits() {}

    public static SuperReadOnlyPermit superReadOnly(Verdict verdict) {
        return new SuperReadOnlyPermit() {
            @Override
            public Verdict mayClear() {
                return verdict;
            }

            @Override
            public void close() {}
        };
    }
}
