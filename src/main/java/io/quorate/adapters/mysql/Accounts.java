package io.quorate.adapters.mysql;

import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.util.List;

/** Supplies the login accounts for a server. Called for each new connection, from any thread. */
@FunctionalInterface
public interface Accounts {

    record Account(String user, Secret password) {}

    /** Returns at least one account. The next account is tried only if the server denies access to the previous one. */
    List<Account> forServer(InstanceKey key);
}
