package io.quorate.http;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.stream.ActorMaterializer;
import akka.stream.ActorMaterializerSettings;
import akka.stream.Materializer;
import java.util.concurrent.Executor;

/** The dispatchers for HTTP work. They share no threads with Raft, probes or recoveries. */
public final class HttpThreads {

    private static final String REQUEST_DISPATCHER = "quorate.http";

    private HttpThreads() {}

    public static Executor requestExecutor(ActorSystem<?> system) {
        return system.dispatchers().lookup(DispatcherSelector.fromConfig(REQUEST_DISPATCHER));
    }

    public static Executor blockingExecutor(ActorSystem<?> system) {
        return system.dispatchers().lookup(DispatcherSelector.fromConfig("quorate.http-io"));
    }

    /**
     * Creates the Akka Streams materializer that runs TLS, request parsing and the handlers on the HTTP threads. It
     * stops with the actor system.
     */
    @SuppressWarnings("deprecation") // Akka 2.8 has no other way to give a materializer a dispatcher.
    public static Materializer materializer(ActorSystem<?> system) {
        return ActorMaterializer.create(
                ActorMaterializerSettings.create(system.classicSystem()).withDispatcher(REQUEST_DISPATCHER),
                system.classicSystem(),
                "http");
    }
}
