package paxcheck;

import java.util.List;

/**
 * The JDK's static fields that a program can change through a public call. Each start has its own
 * {@link Statics values}, as a process would. Mere caches stay shared. {@link Console} has the
 * standard streams and properties, and hooks keep the handlers for errors and for shutdown.
 */
record ProcessFields(String owner, List<String> names) {
  static final List<ProcessFields> ALL =
      List.of(
          of("java.io.ObjectInputFilter$Config", "serialFilter", "serialFilterFactory"),
          of("java.io.ObjectInputFilter$Config", "filterFactoryNoReplace"),
          of("java.lang.IO", "br"),
          of("java.lang.management.ManagementFactory", "platformMBeanServer"),
          of("java.net.Authenticator", "theAuthenticator"),
          of("java.net.CookieHandler", "cookieHandler"),
          of("java.net.HttpURLConnection", "followRedirects"),
          of("java.net.ProxySelector", "theProxySelector"),
          of("java.net.ResponseCache", "theResponseCache"),
          of("java.net.URL", "factory", "handlers"),
          of("java.net.URLConnection", "factory", "handlers", "fileNameMap", "defaultCaching"),
          of("java.net.URLConnection", "defaultUseCaches", "defaultAllowUserInteraction"),
          of("java.rmi.server.RMISocketFactory", "factory", "handler"),
          of("java.security.Security", "props"),
          of("java.sql.DriverManager", "registeredDrivers", "driversInitialized"),
          of("java.sql.DriverManager", "loginTimeout", "logWriter", "logStream"),
          of("java.util.Locale", "defaultLocale", "defaultDisplayLocale", "defaultFormatLocale"),
          of("java.util.TimeZone", "defaultTimeZone"),
          of("java.util.Timer", "nextSerialNumber"),
          of("java.util.concurrent.Executors$DefaultThreadFactory", "poolNumber"),
          of("java.util.logging.FileHandler", "locks"),
          of("java.util.logging.LogManager", "manager"),
          of("java.util.logging.Logger", "global"),
          of("javax.management.MBeanServerFactory", "builder", "mBeanServerList"),
          of("javax.naming.spi.NamingManager", "initctx_factory_builder"),
          of("javax.net.ssl.HttpsURLConnection", "defaultHostnameVerifier"),
          of("javax.net.ssl.HttpsURLConnection", "defaultSSLSocketFactory"),
          of("javax.net.ssl.SSLContext", "defaultContext"),
          of("javax.security.auth.login.Configuration", "configuration"),
          of("sun.nio.ch.FileLockTable", "lockMap"),
          of("sun.security.jca.Providers", "providerList"));

  private static ProcessFields of(String owner, String... names) {
    return new ProcessFields(owner, List.of(names));
  }

  static List<String> namesIn(String className) {
    return ALL.stream()
        .filter(fields -> fields.owner.equals(className))
        .flatMap(fields -> fields.names.stream())
        .toList();
  }
}
