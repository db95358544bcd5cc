package io.quorate.config.keys;

import io.quorate.model.jobs.DrillSchedule;

/** Keys for drills. */
public final class DrillKeys {

    static final Area AREA = new Area("Drills");

    public static final Key<String> SCHEDULE = AREA.text("DrillSchedule", DrillSchedule.OFF)
            .from(Origin.QUORATE)
            .doc("When to run a drill, which moves the primary to a replica and back. Give days, a time and a time"
                    + " zone, such as \"mon,thu 03:00 Europe/Berlin\", or \"off\".");

    public static final Key<String> TABLE = AREA.text("DrillTable", "quorate.drill")
            .from(Origin.QUORATE)
            .doc("Table for the canary writer of a [drill](jobs.md#drills), as `schema.table`; created if missing."
                    + " Quorate's account needs CREATE, SELECT, INSERT and DELETE on it.");

    private DrillKeys() {}
}
