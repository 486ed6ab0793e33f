<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<suppressions>
  <!-- A hook is public only for the JDK, and has the name of the method that it replaces. -->
  <suppress files="Hooks\.java" checks="MissingJavadocMethod|OverloadMethodsDeclarationOrder"/>
  <suppress files="UdpSocket\.java" checks="AbbreviationAsWordInName"/>
  <!-- A program's entry point needs no comment beyond that of its class. -->
  <suppress files="(SampleNode|ProgramTest|subjects.*)\.java" checks="MissingJavadoc"/>
</suppressions>
