using static Barnabas.Schemas.SchemaFormat;
using static Barnabas.Schemas.Tests.Samples;

namespace Barnabas.Schemas.Tests;

public class CompatibilityTests
{
    private const SchemaFormat AvroFormat = SchemaFormat.Avro;
    private const SchemaFormat Json = SchemaFormat.Json;
    private const string Record = "{'type':'record','name':'R','fields':[";
    private const string Enum = "{'type':'enum','name':'E',";
    private const string Amount = "{'type':'bytes','logicalType':'decimal',";
    private const string Time = "{'type':'long','logicalType':";
    private const string Edition = "edition='2023'; message M { M a = 1";
    private const string Extended = "syntax='proto2'; message M { extensions 1; } extend M { optional ";
    private const string RequiredEnum = "syntax='proto2'; message M { required E e = 1; } enum E { A = 0; ";
    private const string Tagged = "{'type':'object','required':['k'],'properties':{'k':{'const':";
    private const string Closed = "{'type':'object','additionalProperties':false,'properties':";

    [Theory]
    [InlineData(AvroFormat, "'long'", "'int'", null)]
    [InlineData(AvroFormat, "'int'", "'long'", "cannot read")]
    [InlineData(AvroFormat, "'string'", "'bytes'", null)]
    [InlineData(AvroFormat, "['null','int']", "['null','int','string']", "no branch")]
    [InlineData(AvroFormat, Enum + "'symbols':['A']}", Enum + "'symbols':['A','B']}", "lacks the symbol B")]
    [InlineData(AvroFormat, Enum + "'symbols':['A'],'default':'A'}", Enum + "'symbols':['A','B']}", null)]
    [InlineData(AvroFormat, Record + "{'name':'a','type':'int'}]}", Record + "]}", "no default")]
    [InlineData(AvroFormat, Record + "{'name':'a','type':'int','default':'x'}]}", Record + "]}", "is no int")]
    [InlineData(
        AvroFormat,
        Record + "{'name':'b','type':'int','aliases':['a']}]}",
        Record + "{'name':'a','type':'int'}]}",
        null)]
    [InlineData(
        AvroFormat,
        Record + "{'name':'b','type':'string','aliases':['a']}]}",
        Record + "{'name':'a','type':'int'},{'name':'b','type':'string'}]}",
        "ambiguous")]
    [InlineData(
        AvroFormat,
        Record + "{'name':'a','type':'int'},{'name':'b','type':'long','aliases':['a']}]}",
        Record + "{'name':'a','type':'int'}]}",
        "ambiguous")]
    [InlineData(
        AvroFormat,
        Record + "{'name':'a','type':'int'},{'name':'b','type':'string','aliases':['a'],'default':''}]}",
        Record + "{'name':'a','type':'int'}]}",
        "ambiguous")]
    [InlineData(
        AvroFormat,
        "[" + Time + "'timestamp-millis'},{'type':'int','logicalType':'date'},'null']",
        "[" + Time + "'timestamp-millis'},{'type':'int','logicalType':'date'}]",
        null)]
    [InlineData(
        AvroFormat,
        "['string'," + Amount + "'precision':9,'scale':4}]",
        "['string'," + Amount + "'precision':9,'scale':2}]",
        "scale 4")]
    [InlineData(
        AvroFormat,
        Record + "{'name':'b','type':'int','aliases':['a']},{'name':'c','type':'int','aliases':['a']}]}",
        Record + "{'name':'a','type':'int'}]}",
        "ambiguous")]
    [InlineData(AvroFormat, Amount + "'precision':9,'scale':3}", Amount + "'precision':9,'scale':2}", "scale 3")]
    [InlineData(AvroFormat, Amount + "'precision':8}", Amount + "'precision':9}", "precision 8")]
    [InlineData(AvroFormat, Amount + "'precision':9,'scale':0}", Amount + "'precision':8}", null)]
    [InlineData(AvroFormat, Time + "'timestamp-micros'}", Time + "'timestamp-millis'}", "another unit")]
    [InlineData(AvroFormat, Time + "'timestamp-millis'}", "{'type':'int','logicalType':'date'}", "another unit")]
    [InlineData(AvroFormat, Time + "'timestamp-micros'}", Time + "'time-micros'}", "since midnight")]
    [InlineData(AvroFormat, "{'type':'bytes','logicalType':'big-decimal'}", Amount + "'precision':9}", "encodings")]
    [InlineData(AvroFormat, Amount + "'precision':9}", "{'type':'bytes','logicalType':'big-decimal'}", "encodings")]
    [InlineData(AvroFormat, Time + "'timestamp-millis'}", "'long'", null)]
    public void An_Avro_reader_is_checked_against_a_writer(
        SchemaFormat format, string reader, string writer, string? problem) => Check(format, reader, writer, problem);

    [Theory]
    [InlineData(Protobuf, Edition + " [features.field_presence=LEGACY_REQUIRED]; }", Edition + "; }", "requires")]
    [InlineData(Protobuf, Edition + " [features={field_presence:LEGACY_REQUIRED}]; }", Edition + "; }", "requires")]
    [InlineData(Protobuf, Edition + "; } option features.message_encoding=DELIMITED;", Edition + "; }", "delimited")]
    [InlineData(
        Protobuf,
        Edition + " [features.message_encoding=LENGTH_PREFIXED]; } option features.message_encoding=DELIMITED;",
        Edition + "; }",
        null)]
    [InlineData(
        Protobuf,
        "syntax='proto2'; message M { required M a = 1; }",
        Edition + " [features.field_presence=LEGACY_REQUIRED]; }",
        null)]
    [InlineData(Protobuf, Extended + "M a = 1; }", Extended + "string a = 1; }", "at /M: field 1")]
    [InlineData(Protobuf, "message M { string a = 1; }", Extended + "string a = 1; }", null)]
    [InlineData(Protobuf, RequiredEnum + "}", RequiredEnum + "B = 1; }", "closed enum")]
    [InlineData(Protobuf, RequiredEnum + "B = 1; }", RequiredEnum + "}", null)]
    [InlineData(Protobuf, "message M { int64 b = 1; string c = 2; }", "message M { int32 a = 1; }", null)]
    [InlineData(Protobuf, "message M { sint32 a = 1; }", "message M { int32 a = 1; }", "at /M: field 1")]
    [InlineData(Protobuf, "message M { int32 a = 1; }", "message M { repeated int32 a = 1; }", "repeated")]
    [InlineData(Protobuf, "message M { string a = 1; }", "message M { repeated bytes a = 1; }", null)]
    [InlineData(Protobuf, "message M {}", "message M {} message N {}", "lacks the message N")]
    [InlineData(Protobuf, "package a; message M {}", "package b; message M {}", "package")]
    [InlineData(Protobuf, "message M { map<int32, M> a = 1; }", "message M { map<string, M> a = 1; }", "map<")]
    [InlineData(Protobuf, "message M { oneof o { bool a = 1; } }", "message M { bool a = 1; }", null)]
    [InlineData(
        Protobuf, "message M { oneof o { M a = 1; M b = 2; } }", "message M { M a = 1; M b = 2; }", "keeps one")]
    [InlineData(
        Protobuf, "message M { oneof o { M a = 1; } }", "message M { oneof o { M a = 1; M b = 2; } }", "a case of")]
    [InlineData(Protobuf, "syntax='proto2'; message M { required M a = 1; }", "message M {}", "requires")]
    public void A_reader_is_checked_against_a_writer(
        SchemaFormat format, string reader, string writer, string? problem) => Check(format, reader, writer, problem);

    [Theory]
    [InlineData(Json, "{'type':'number'}", "{'type':'integer'}", null)]
    [InlineData(Json, "{'type':'integer'}", "{'type':'number'}", "type number")]
    [InlineData(Json, "{'properties':{'a':{'type':'string'}}}", "{'type':'object'}", "adds the property a")]
    [InlineData(Json, Closed + "{'a':{'type':'string'}}}", Closed + "{}}", null)]
    [InlineData(Json, Closed + "{}}", Closed + "{'a':{'type':'string'}}}", "at /a: the reader does not allow")]
    [InlineData(Json, "{'required':['a']}", "{}", "requires")]
    [InlineData(Json, "{'exclusiveMinimum':1}", "{'minimum':1}", "stricter")]
    [InlineData(Json, "{'maximum':2,'multipleOf':2}", "{'exclusiveMaximum':2,'multipleOf':4}", null)]
    [InlineData(Json, "{'enum':[1]}", "{'enum':[1,2]}", "enum")]
    [InlineData(Json, "{'oneOf':[{'type':'null'},{'type':'string'}]}", "{'type':['string','null']}", null)]
    [InlineData(Json, "{'type':'string'}", "{'anyOf':[{'type':'null'},{'type':'string'}]}", "type null")]
    [InlineData(Json, "{'items':{'$ref':'#'}}", "{'type':'array','items':{'$ref':'#'}}", null)]
    [InlineData(Json, "{'items':{'type':'string'}}", "{'type':'array'}", "at /items")]
    [InlineData(Json, "{'oneOf':[{'type':'integer'},{'type':'number'}]}", "{'type':'integer'}", "several branches")]
    [InlineData(Json, "{'title':'t','oneOf':[{'minimum':1},{}]}", "{'oneOf':[{'minimum':1},{}]}", null)]
    [InlineData(Json, "{'oneOf':[" + Tagged + "'a'}}}," + Tagged + "'b'}}}]}", Tagged + "'a'}}}", null)]
    [InlineData(Json, "{'required':['a'],'properties':{'a':{'default':1}}}", "{}", "requires")]
    [InlineData(Json, "{'patternProperties':{'^a':false}}", Closed + "{'ab':{}}}", "at /ab")]
    [InlineData(Json, "{'patternProperties':{'^x-':false}}", Closed + "{'ab':{}}}", null)]
    [InlineData(Json, Closed + "{'a':false},'patternProperties':{'a':{}}}", Closed + "{},'patternProperties':{'a':{}}}",
        "property a")]
    [InlineData(Json, "{'contains':{}}", "{'contains':{},'minContains':0}", "contains")]
    [InlineData(Json, "{'contains':{'$ref':'#/d'},'d':false}", "{'contains':{'$ref':'#/d'},'d':{}}", "contains")]
    [InlineData(Json, "{'contains':{'$ref':'#/d'},'d':true}", "{'contains':{'$ref':'#/d'},'d':{}}", null)]
    [InlineData(Json, "{'unevaluatedProperties':false}", "{'unevaluatedProperties':false,'properties':{'a':{}}}", "/a")]
    [InlineData(Json, "{'const':1,'enum':[2]}", "{'const':1}", "enum")]
    [InlineData(Json, "{'type':'integer'}", "{'const':1e-40}", "type number")]
    [InlineData(Json, "{'maximum':1e400}", "{'maximum':1e401}", "stricter")]
    [InlineData(Json, "{'format':'date'}", "{'type':'string'}", "format")]
    [InlineData(Json, "{'type':'null'}", "{'$schema':'x/draft-07/schema','$ref':'#/d','type':'null','d':{}}", "type")]
    public void A_JSON_reader_is_checked_against_a_writer(
        SchemaFormat format, string reader, string writer, string? problem) => Check(format, reader, writer, problem);

    private static void Check(SchemaFormat format, string reader, string writer, string? problem)
    {
        IReadOnlyList<string> problems = Parse(format, reader).ProblemsReading(Parse(format, writer));
        if (problem is null)
        {
            Assert.Empty(problems);
        }
        else
        {
            Assert.Contains(problem, string.Join('\n', problems), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(AvroFormat, "'R'", Record + "{'name':'a','type':'TYPE'}]}")]
    [InlineData(Protobuf, "import 'other'; message M { R r = 1; }", "message R { TYPE a = 1; }")]
    [InlineData(Json, "{'$ref':'other#/x/y'}", "{'x':{'y':{'const':'TYPE'}}}")]
    public void A_change_in_a_reference_is_found(SchemaFormat format, string text, string imported)
    {
        Assert.Empty(With("string").ProblemsReading(With("string")));
        Assert.NotEmpty(With("string").ProblemsReading(With("double")));
        Assert.Throws<InvalidSchemaException>(() => Parse(format, text));

        ParsedSchema With(string type) =>
            Parse(format, text, new SchemaImport("other", Parse(format, imported.Replace("TYPE", type))));
    }

    [Theory]
    [InlineData(CompatibilityLevel.None, "'string'", true)]
    [InlineData(CompatibilityLevel.Backward, "'long'", true)]
    [InlineData(CompatibilityLevel.Backward | CompatibilityLevel.Transitive, "'long'", false)]
    [InlineData(CompatibilityLevel.Forward, "'long'", false)]
    [InlineData(CompatibilityLevel.Forward | CompatibilityLevel.Transitive, "'int'", true)]
    [InlineData(CompatibilityLevel.Full, "'int'", true)]
    [InlineData(CompatibilityLevel.Full | CompatibilityLevel.Transitive, "'int'", false)]
    public void The_level_decides_what_is_checked(CompatibilityLevel level, string candidate, bool isAllowed) =>
        Assert.Equal(isAllowed, SchemaEvolution.Problems(
            level,
            Parse(AvroFormat, candidate),
            [(2, Parse(AvroFormat, "'int'")), (1, Parse(AvroFormat, "'double'"))],
            new WorkBudget()).Count == 0);
}
