package io.quorate.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One incident of a cluster, and the circumstances in which it happens.
 *
 * @param seed determines the choices that depend on the cluster's state at that time, such as which replica fails
 */
record Episode(Set<Circumstance> circumstances, Incident incident, long seed) {

    /** The episodes of one plan. A plan runs as long as its slowest cluster, so long episodes have plans of their own. */
    enum Mix {
        SHORT,
        LONG,
        ERASURES;

        int weightOf(Incident incident) {
            return switch (this) {
                case SHORT -> incident.isLong() ? 0 : incident.weight();
                case LONG -> incident.isLong() ? 5 * incident.weight() : incident.weight();
                case ERASURES -> incident.erases() ? incident.weight() : 0;
            };
        }
    }

    /** Whether a failure of a semi-sync primary comes at the worst moment for its acknowledgements. */
    boolean strainsSemiSync() {
        return seed % 8 == 0;
    }

    /** Whether the permission to rebuild a replica is out of date when a new leader resumes the copy. */
    boolean outdatesPermission() {
        return seed % 64 == 1;
    }

    static Episode draw(Dice dice, Mix mix) {
        Incident incident = dice.pickWeighted(List.of(Incident.values()), mix::weightOf);
        Set<Circumstance> circumstances = EnumSet.noneOf(Circumstance.class);
        for (Circumstance circumstance : Circumstance.values()) {
            boolean fits = !incident.erases() && (mix == Mix.LONG || circumstance != Circumstance.FROZEN_REPLICA);
            if (dice.oneIn(circumstance.rarityBefore(incident)) && fits) {
                circumstances.add(circumstance);
            }
        }
        return new Episode(circumstances, incident, dice.seed());
    }
}
