package io.quorate.jdbc;

import io.quorate.jdbc.Pin.Cause;
import io.quorate.jdbc.SqlEffect.Trait;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state that a session has on one link and cannot take along. Only the session uses it. */
final class Pins {

    private static final int MAX_PINS = 1_000;

    private final Set<Pin> pins = new LinkedHashSet<>();

    /** The pins from the pool's set-up of the connection. They outlast a borrower. */
    private final Set<Pin> ofPool = new HashSet<>();

    private boolean mayHaveReleasedLocks;

    boolean isEmpty() {
        return pins.isEmpty();
    }

    /** Whether the connection may be in a transaction that the driver has not seen. */
    boolean mayHideTransaction() {
        return !isEmpty() && (pins.contains(Cause.UNWRAPPED.pin()) || pins.contains(Cause.UNKNOWN.pin()));
    }

    void requireNone() throws SQLException {
        if (!isEmpty()) {
            throw SqlErrors.cannotMove(pins.iterator().next().cause().description);
        }
    }

    /** A session may leave a reader for the primary after a mere call, but not with a table or a lock of its own. */
    void requireNoneThatStatementsUse() throws SQLException {
        for (Pin pin : pins) {
            if (!Set.of(Cause.PROCEDURE, Cause.UNWRAPPED).contains(pin.cause())) {
                throw SqlErrors.cannotMove(pin.cause().description);
            }
        }
    }

    /** Returns whether the pin is new. */
    boolean add(Pin pin) {
        boolean isNew = pins.add(pins.size() < MAX_PINS ? pin : Cause.UNKNOWN.pin());
        if (isNew && PoolCalls.isSettingUpConnection()) {
            ofPool.add(pin);
        }
        return isNew;
    }

    /** Returns the new pins that the statement cannot leave if the server refuses it. */
    List<Pin> beforeSending(SqlEffect effect, Execution<?> execution) {
        mayHaveReleasedLocks |= effect.has(Trait.MAY_RELEASE_LOCKS);
        List<Pin> conditional = new ArrayList<>();
        for (Pin written : effect.pins()) {
            Pin pin = resolve(written, effect, execution);
            if (add(pin)
                    && !effect.has(Trait.IS_LIST)
                    && Set.of(Cause.TEMPORARY_TABLE, Cause.TABLE_LOCK, Cause.XA, Cause.PREPARED)
                            .contains(pin.cause())) {
                conditional.add(pin);
            }
        }
        if (effect.has(Trait.MAY_RENAME_TABLES)
                && pins.stream().anyMatch(pin -> pin.cause() == Cause.TEMPORARY_TABLE)) {
            add(Cause.TEMPORARY_TABLE.pin());
        }
        return conditional;
    }

    void afterSuccess(SqlEffect effect, Execution<?> execution) {
        for (Pin written : effect.releases()) {
            Pin pin = resolve(written, effect, execution);
            if (!pin.equals(Cause.TEMPORARY_TABLE.pin())) {
                remove(pin);
            }
        }
    }

    void remove(Pin pin) {
        pins.remove(pin);
        ofPool.remove(pin);
    }

    private static Pin resolve(Pin pin, SqlEffect effect, Execution<?> execution) {
        Optional<String> name;
        if (pin.cause() == Cause.TEMPORARY_TABLE && pin.name().startsWith(".")) {
            name = execution.database().map(database -> SessionValues.quote(database) + pin.name());
        } else if (pin.cause() == Cause.NAMED_LOCK && pin.name().startsWith("?")) {
            name = execution
                    .textParameter(Integer.parseInt(pin.name().substring(1)))
                    .map(SessionValues::literal);
        } else {
            return pin;
        }
        return new Pin(pin.cause(), effect.has(Trait.IS_LIST) ? "" : name.orElse(""));
    }

    boolean mayHaveReleasedLocks() {
        return mayHaveReleasedLocks && !isEmpty();
    }

    /** Asks the server which named locks the connection still holds. */
    void removeReleasedLocks(Link link) throws SQLException {
        if (mayHaveReleasedLocks) {
            mayHaveReleasedLocks = false;
            List<Pin> locks = pins.stream()
                    .filter(pin ->
                            pin.cause() == Cause.NAMED_LOCK && !pin.name().isEmpty())
                    .toList();
            for (Pin lock : locks) {
                if (!link.ask("IS_USED_LOCK(" + lock.name() + ") = CONNECTION_ID()")) {
                    remove(lock);
                }
            }
        }
    }

    void keepForAllBorrowers() {
        ofPool.addAll(pins);
    }

    /** The next borrower could have got any connection, so it cannot rely on what the last one left. */
    void endRequest() {
        pins.retainAll(ofPool);
    }
}
