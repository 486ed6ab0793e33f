package paxcheck;

/** How a message appears in a report, and its kind, by which the search tells phases apart. */
record Label(String kind, String text) {
  static Label ofControl(String kind, int port) {
    return new Label("tcp-" + kind, "TCP " + kind + " (port " + port + ")");
  }
}
