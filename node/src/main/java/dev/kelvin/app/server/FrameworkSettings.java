package dev.kelvin.app.server;

import dev.kelvin.admin.LogLevel;
import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.LogFormat;
import dev.kelvin.app.options.Options;
import java.util.LinkedHashMap;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Translates the node's options into settings of Quarkus. Settings that do not depend on options
 * are in application.properties.
 */
public final class FrameworkSettings {
  private FrameworkSettings() {}

  /**
   * Returns the address of the HTTP port. If the system chooses the port, Quarkus changes its
   * setting as soon as the port is open.
   */
  static Address httpAddress(Options options) {
    int port = ConfigProvider.getConfig().getValue("quarkus.http.port", Integer.class);
    return new Address(options.listenAddresses().http().host(), port);
  }

  public static Map<String, String> of(Options options) {
    var settings = new LinkedHashMap<String, String>();
    var addresses = options.listenAddresses();
    if (!addresses.clients().isEmpty()) {
      settings.put("quarkus.grpc.server.host", addresses.client().host());
      settings.put("quarkus.grpc.server.port", Integer.toString(addresses.client().port()));
    }
    settings.put("quarkus.http.host", addresses.http().host());
    settings.put("quarkus.http.port", Integer.toString(addresses.http().port()));
    if (options.logFormat() != LogFormat.TEXT) {
      settings.put("quarkus.log.console.filter", JsonLogSwitch.NAME);
    }
    settings.put("quarkus.log.console.stderr", Boolean.toString(options.logTarget().stderr()));
    for (var category : LogLevel.CATEGORIES) {
      // These loggers have a level and a handler already. With the handlers of Quarkus, each line
      // would be printed twice.
      settings.put("quarkus.log.category.\"" + category + "\".use-parent-handlers", "false");
    }
    return settings;
  }
}
