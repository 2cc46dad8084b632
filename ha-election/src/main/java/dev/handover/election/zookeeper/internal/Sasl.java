package dev.handover.election.zookeeper.internal;

import dev.handover.logging.internal.Loggers;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.client.ZKClientConfig;
import org.slf4j.Logger;

/** Decides whether a client of ZooKeeper logs in with SASL. */
public final class Sasl {
    private static final Logger LOG = Loggers.of(Sasl.class);

    private Sasl() {}

    /**
     * Switches SASL off unless it is configured. With it, ZooKeeper's client looks up a name for the server's address
     * before every connection, and compares the certificate with that name instead of the one in the connect string.
     */
    public static void disableUnlessConfigured(ZKClientConfig config) {
        if (config.getProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY) == null
                && System.getProperty("java.security.auth.login.config") == null
                && !hasLogin(config)) {
            config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        }
    }

    /** Returns whether the application has set up a login for ZooKeeper in its own code. */
    private static boolean hasLogin(ZKClientConfig config) {
        String section = config.getProperty(
                ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, ZKClientConfig.LOGIN_CONTEXT_NAME_KEY_DEFAULT);
        try {
            return Configuration.getConfiguration().getAppConfigurationEntry(section) != null;
        } catch (SecurityException | IllegalArgumentException e) { // there is no configuration at all
            LOG.trace("there is no login configuration", e);
            return false;
        }
    }
}
