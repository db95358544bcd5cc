package io.quorate.adapters.mysql.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DriverVersionTest {

    @Test
    void anUpgradeOfTheDriverDoesNotTurnTheSavingsOffUnnoticed() {
        assertThat(DriverVersion.IS_SHIPPED).isTrue();
    }
}
