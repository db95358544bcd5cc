package io.quorate.app.command;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.model.Secret;
import io.quorate.setup.prepare.Goal;
import java.io.Console;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** How a set-up command logs in to the servers as their administrator. */
final class AdminOptions {

    static final String PASSWORD_VARIABLE = "QUORATE_MYSQL_ADMIN_PASSWORD";

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it before the command runs
    private CommandSpec spec;

    @Option(names = "--admin-user", paramLabel = "USER", description = "The administrator's account. Default: root.")
    private String adminUser = "root";

    @Option(
            names = "--ssh",
            description =
                    "Log in through each server's local socket, forwarded by ssh. A newly installed server needs this.")
    private boolean usesSsh;

    @Option(names = "--ssh-user", paramLabel = "USER", description = "The user for --ssh. Default: root.")
    private Optional<String> sshUser = Optional.empty();

    @Option(
            names = "--socket",
            paramLabel = "PATH",
            description = "The servers' socket, for --ssh. Default: the path that Debian or RHEL uses.")
    private Optional<String> socket = Optional.empty();

    Optional<Goal.Ssh> ssh() {
        if (!usesSsh && (sshUser.isPresent() || socket.isPresent())) {
            throw usage("--ssh-user and --socket need --ssh");
        }
        if (!sshUser.stream().allMatch(user -> user.matches("\\w[\\w.@-]*"))) {
            throw usage("--ssh-user needs a user name, such as root");
        }
        // ssh gives a meaning to colons, percent signs and dollar signs in a forwarded path.
        if (!socket.stream().allMatch(path -> path.matches("/[\\w./@+ -]+"))) {
            throw usage("--socket needs an absolute path without special characters, such as /run/mysqld/mysqld.sock");
        }
        return usesSsh ? Optional.of(new Goal.Ssh(sshUser.orElse("root"), socket)) : Optional.empty();
    }

    Accounts.Account account(Map<String, String> environment, Optional<Console> terminal) {
        return new Accounts.Account(adminUser, password(environment, terminal));
    }

    private Secret password(Map<String, String> environment, Optional<Console> terminal) {
        return Optional.ofNullable(environment.get(PASSWORD_VARIABLE))
                .or(() -> terminal.map(console -> console.readPassword(
                                "MySQL password of %s%s: ", adminUser, usesSsh ? " (Enter if it has none)" : ""))
                        .map(String::new))
                .or(() -> usesSsh ? Optional.of("") : Optional.empty())
                .map(Secret::of)
                .orElseThrow(() -> usage("set " + PASSWORD_VARIABLE + " to the password of " + adminUser
                        + ", or run the command on a terminal"));
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
