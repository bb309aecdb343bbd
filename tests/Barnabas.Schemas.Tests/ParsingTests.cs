using static Barnabas.Schemas.Tests.Samples;

namespace Barnabas.Schemas.Tests;

public class ParsingTests
{
    [Theory]
    [InlineData(
        SchemaFormat.Avro,
        "{'fields':[{'type':{'type':'int'},'name':'a','y':1,'x':2}], 'name':'n.R', 'type':'record'}",
        "{'type':'record','name':'R','namespace':'n','fields':[{'name':'a','type':'int','x':2,'y':1}]}")]
    [InlineData(SchemaFormat.Json, "{ 'type':'object', 'title':'\\u0041' }", "{'title':'A','type':'object'}")]
    [InlineData(
        SchemaFormat.Protobuf,
        "package p; /* c */ message M{M b=0x2[deprecated=true];int32 a=1;} // d",
        "syntax = 'proto3';\npackage p;\nmessage M {\n  int32 a = 1;\n  .p.M b = 2 [deprecated = true];\n}\n")]
    [InlineData(SchemaFormat.Protobuf, "// c\rmessage M {}\r", "syntax = 'proto3';\nmessage M {\n}\n")]
    public void A_schema_has_one_normalized_text(SchemaFormat format, string text, string expected) =>
        Assert.Equal(expected.Replace('\'', '"'), Parse(format, text).NormalizedText);

    [Theory]
    [InlineData(SchemaFormat.Avro, "['int','int']", "twice")]
    [InlineData(SchemaFormat.Avro, "{'type':'record','name':'a-b','fields':[]}", "not a valid name")]
    [InlineData(SchemaFormat.Avro, "{'type':'int','doc':'\\ud800'}", "invalid JSON")]
    [InlineData(SchemaFormat.Json, "{'$ref':'https://example.invalid/a.json'}", "nothing is downloaded")]
    [InlineData(SchemaFormat.Json, "{'type':'text'}", "not a type")]
    [InlineData(SchemaFormat.Protobuf, "message M { int32 a = 1; int32 b = 1; }", "number 1 again")]
    [InlineData(SchemaFormat.Protobuf, "message M { reserved 1 to 3; int32 a = 2; }", "reserved number")]
    [InlineData(SchemaFormat.Protobuf, "message M {\n int32 a = ; }", "line 2")]
    public void A_malformed_schema_is_refused_with_the_cause(SchemaFormat format, string text, string cause) =>
        Assert.Contains(
            cause, Assert.Throws<InvalidSchemaException>(() => Parse(format, text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(SchemaFormat.Avro, "[", 10_000, "depth")]
    [InlineData(SchemaFormat.Protobuf, "message M {", 10_000, "nested")]
    [InlineData(SchemaFormat.Json, " ", 1_000_001, "characters")]
    public void Size_and_nesting_are_limited(SchemaFormat format, string part, int count, string cause) =>
        A_malformed_schema_is_refused_with_the_cause(format, string.Concat(Enumerable.Repeat(part, count)), cause);

    [Theory]
    [InlineData("string k = 1; string v = 2;")]
    [InlineData("string key = 1; repeated string value = 2;")]
    [InlineData("string key = 1; string value = 2; message Inner {}")]
    public void An_entry_type_that_no_map_has_is_not_taken_for_one(string body) =>
        A_malformed_schema_is_refused_with_the_cause(
            SchemaFormat.Protobuf,
            $"message M {{ repeated MEntry m = 1; message MEntry {{ option map_entry = true; {body} }} }}",
            "is not that map");

    [Fact]
    public void The_values_of_an_unknown_option_keep_their_order() => Assert.Contains(
        "[(a) = 2, (a) = 1, (b) = 0]",
        Parse(SchemaFormat.Protobuf, "message M { int32 f = 1 [(b) = 0, (a) = 2, (a) = 1]; }").NormalizedText);

    [Fact]
    public void The_order_of_extensions_makes_no_difference()
    {
        const string Head = "syntax = 'proto2'; message A { extensions 5 to 9; } extend A ";
        Assert.Equal(
            Parse(SchemaFormat.Protobuf, Head + "{ optional A a = 5; optional A b = 6; }").NormalizedText,
            Parse(SchemaFormat.Protobuf, Head + "{ optional A b = 6; optional A a = 5; }").NormalizedText);
    }

    [Fact]
    public void A_long_choice_of_constants_can_grow()
    {
        Assert.Empty(Choice(1001).ProblemsReading(Choice(1000)));
        Assert.NotEmpty(Choice(1000).ProblemsReading(Choice(1001)));

        static ParsedSchema Choice(int count) => Parse(
            SchemaFormat.Json,
            $"{{'oneOf':[{string.Join(',', Enumerable.Range(0, count).Select(static n => $"{{'const':{n}}}"))}]}}");
    }

    [Fact]
    public void A_check_with_exponentially_many_cases_is_refused()
    {
        string choices = string.Join(',', Enumerable.Repeat("{'anyOf':[{'minimum':1},{'minimum':2}]}", 60));
        ParsedSchema schema = Parse(SchemaFormat.Json, $"{{'allOf':[{choices}]}}");
        Assert.Throws<InvalidSchemaException>(() => schema.ProblemsReading(schema, new WorkBudget(1_000_000)));
    }

    [Theory]
    [InlineData(SchemaFormat.Avro, "{ 'type' : 'record' , 'name' : 'n.R' , 'aliases' : [ 'Q' ] , 'fields' : [ "
        + "{ 'name' : 'a' , 'type' : [ 'null' , 'R' ] , 'default' : null , 'order' : 'ignore' } , { 'name' : 'b' , "
        + "'type' : { 'type' : 'map' , 'values' : { 'type' : 'enum' , 'name' : 'E' , 'symbols' : [ 'A' ] } } } ] }")]
    [InlineData(SchemaFormat.Json, "{ '$id' : 'urn:a' , 'properties' : { 'a' : { '$ref' : '#/$defs/b' } } , "
        + "'$defs' : { 'b' : { 'oneOf' : [ { 'minimum' : 1e999 } , { 'items' : [ true , { '$ref' : '#' } ] } ] } } , "
        + "'required' : [ 'a' ] , 'not' : { 'enum' : [ 1 , null ] } , 'additionalProperties' : false }")]
    [InlineData(SchemaFormat.Protobuf, "package p ; import 'google/protobuf/any.proto' ; option ( a ) . b = { c : "
        + "-1.5e-3 } ; message M { reserved 5 to max , 'x' ; map < string , M > a = 1 [ d = 'e' ] ; oneof o { E b "
        + "= 2 ; google.protobuf.Any c = 3 ; } enum E { Z = 0 ; } } service S { rpc F ( M ) returns ( M ) ; }")]
    public void A_damaged_schema_is_refused_or_is_printed_as_an_equal_one(SchemaFormat format, string sample)
    {
        Random random = new(1);
        ParsedSchema original = Parse(format, sample);
        string[] words = sample.Split(' ');
        int accepted = 0;
        for (int round = 0; round < 3000; round++)
        {
            string[] damaged = [.. words];
            for (int changes = random.Next(1, 3); changes > 0; changes--)
            {
                damaged[random.Next(words.Length)] = random.Next(5) == 0 ? "" : words[random.Next(words.Length)];
            }

            ParsedSchema schema;
            try
            {
                schema = Parse(format, string.Join(' ', damaged));
                schema.ProblemsReading(original);
                original.ProblemsReading(schema);
            }
            catch (InvalidSchemaException)
            {
                continue;
            }

            accepted++;
            ParsedSchema printed = ParsedSchema.Parse(format, schema.Text);
            Assert.Equal(schema.NormalizedText, printed.NormalizedText);
            Assert.Equal(schema.NormalizedText, ParsedSchema.Parse(format, schema.NormalizedText).NormalizedText);
            Assert.Empty(printed.ProblemsReading(schema));
        }

        Assert.InRange(accepted, 30, 2900);
    }
}
