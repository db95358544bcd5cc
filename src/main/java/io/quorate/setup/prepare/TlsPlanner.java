package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.setup.prepare.PreparationPlan.Remedy;

/** Plans a certificate for each server that offers no TLS, unless passwords may reach it in plaintext. */
record TlsPlanner(Goal goal, Fleet fleet, PreparationPlan plan) {

    /** Where the server finds its key and certificate. A copy of another server replaces the data directory. */
    static final String INSTALLED_FILE = "/etc/mysql/quorate-tls.pem";

    void planAll() {
        fleet.servers().forEach(this::plan);
    }

    private void plan(Server server) {
        if (server.value("ssl_cert").equals(INSTALLED_FILE)) {
            planOptions(server);
        }
        if (!lacksTls(goal.tls(), server)) {
            return;
        }
        if (server.offersTls() || !server.value("ssl_cert").isEmpty()) {
            plan.lack(
                    server,
                    Remedy.OPERATOR,
                    "working TLS: it needs TLS 1.2 or later, and must be able to read " + server.value("ssl_cert")
                            + "; see its error log");
        } else {
            plan.lackOption(server, "ssl_cert", "a certificate for TLS");
            plan.uncertified.add(server.key());
            planOptions(server);
        }
    }

    static boolean lacksTls(MySqlSettings.Tls tls, Server server) {
        return !server.usesTls() && !tls.allowsPlaintextPasswordsTo(server.key());
    }

    private void planOptions(Server server) {
        plan.option(server, "ssl_cert", INSTALLED_FILE);
        plan.option(server, "ssl_key", INSTALLED_FILE);
    }
}
