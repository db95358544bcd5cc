package io.quorate.config;

import io.quorate.model.proxies.ProxyDefinition;
import java.util.List;

/** What the configuration may say about one kind of proxy. */
public interface ProxySyntax {

    /** The value of {@code type} in the configuration key {@code Proxies}. */
    String type();

    /** The fields that this kind accepts besides the common ones. Include {@code password} if it takes one. */
    List<String> optionNames();

    /** Describes each mistake in the definition's address and options, with the remedy. Contacts nothing. */
    List<String> check(ProxyDefinition definition);
}
