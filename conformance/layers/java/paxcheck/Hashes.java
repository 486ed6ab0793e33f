package paxcheck;

import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.classfile.ClassFile.ACC_SYNTHETIC;
import static java.lang.classfile.ClassFile.ACC_TRANSIENT;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;

/**
 * Gives classes a hash that repeats, in place of the JVM's. An object keeps it in a field, because
 * one in a static field of the JDK outlives the start that has drawn it.
 */
public final class Hashes {
  private static final String FIELD = "paxcheck$hash";

  private Hashes() {}

  /** The superclass must be the JDK's. */
  static boolean inheritsIdentityHash(ClassModel model) {
    if (model.flags().has(AccessFlag.INTERFACE)
        || model.methods().stream()
            .anyMatch(method -> method.methodName().equalsString("hashCode"))) {
      return false;
    }
    try {
      String parent = model.superclass().orElseThrow().asInternalName().replace('/', '.');
      Class<?> type = Class.forName(parent, false, ClassLoader.getPlatformClassLoader());
      return type.getMethod("hashCode").getDeclaringClass() == Object.class;
    } catch (ReflectiveOperationException notOfJdk) {
      return false;
    }
  }

  static ClassTransform adding(ClassModel model) {
    ClassDesc owner = model.thisClass().asSymbol();
    return ClassTransform.endHandler(builder ->
        builder
            .withField(FIELD, CD_int, ACC_PRIVATE | ACC_TRANSIENT | ACC_SYNTHETIC)
            .withMethodBody(
                "hashCode", MethodTypeDesc.of(CD_int), ACC_PUBLIC, code -> write(code, owner)));
  }

  /** The JDK hashes objects as it boots, when it cannot load this class yet. */
  private static void write(CodeBuilder code, ClassDesc owner) {
    var hashes = MethodTypeDesc.of(CD_int, CD_Object);
    ClassDesc self = ClassDesc.of(Hashes.class.getName());
    code.aload(0)
        .getfield(owner, FIELD, CD_int)
        .ifThen(
            Opcode.IFEQ,
            unset ->
                Patcher.isInNode(unset.aload(0).aload(0))
                    .ifThenElse(
                        inNode -> inNode.invokestatic(self, "draw", hashes),
                        outside -> outside.invokestatic(Patcher.SYSTEM, "identityHashCode", hashes))
                    .putfield(owner, FIELD, CD_int));
    code.aload(0).getfield(owner, FIELD, CD_int).ireturn();
  }

  public static int draw(Object object) {
    return Runner.current.chance.of(object.getClass().getName()).nextInt(1, Integer.MAX_VALUE);
  }
}
