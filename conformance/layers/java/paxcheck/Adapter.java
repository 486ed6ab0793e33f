package paxcheck;

import java.util.Map;

/** What an adapter declares, which holds for all starts. */
record Adapter(
    String className, Map<String, ?> options, boolean isStore, boolean hasCompareAndSet) {

  static Adapter load(String className) throws ReflectiveOperationException {
    Program program = create(className, Loader.unchangedClasses());
    boolean isStore = program instanceof Store;
    Class<?>[] parameters = {Node.class, String.class, String.class};
    boolean hasCompareAndSet =
        isStore
            && program.getClass().getMethod("compareAndSet", parameters).getDeclaringClass()
                != Store.class;
    return new Adapter(className, program.options(), isStore, hasCompareAndSet);
  }

  /** True for the adapter's class, and for those inside it. */
  boolean declares(String name) {
    return name.equals(className) || name.startsWith(className + "$");
  }

  static Program create(String className, ClassLoader loader) throws ReflectiveOperationException {
    var constructor = loader.loadClass(className).getDeclaredConstructor();
    constructor.setAccessible(true);
    return (Program) constructor.newInstance();
  }
}
