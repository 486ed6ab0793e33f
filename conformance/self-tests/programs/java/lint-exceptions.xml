<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<suppressions>
  <!-- A comment says only what a name cannot. -->
  <suppress checks="MissingJavadocMethod"/>
  <!-- Hooks are grouped by the part of the JDK that they change. -->
  <suppress files="Hooks\.java" checks="OverloadMethodsDeclarationOrder"/>
  <!-- A hook has the name of the method that it replaces. -->
  <suppress files="InterfaceHooks\.java" checks="AbbreviationAsWordInName|GoogleMethodName"/>
  <!-- The subjects are written as the programs that they stand for. -->
  <suppress files="subjects" checks="AvoidStarImport|MissingJavadocType|PackageDeclaration"/>
  <!-- The template is a folder of sources that needs no build. -->
  <suppress files="(PaxosAdapter|ProgramTest|SampleNode)\.java" checks="PackageDeclaration"/>
</suppressions>
