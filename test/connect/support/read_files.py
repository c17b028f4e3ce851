"""Prints the column types and rows of Parquet, Avro and CSV files as JSON, with values in Python's own notation."""
import json
import sys

import fastavro
import pyarrow
import pyarrow.csv
import pyarrow.parquet


def read(path):
    if path.endswith(".avro"):
        with open(path, "rb") as file:
            reader = fastavro.reader(file)
            types = {field["name"]: json.dumps(field["type"]) for field in reader.writer_schema["fields"]}
            return types, list(reader)
    if path.endswith(".parquet"):
        table = pyarrow.parquet.ParquetFile(path).read()
        table.validate(full=True)
    else:
        table = pyarrow.csv.read_csv(path, parse_options=pyarrow.csv.ParseOptions(newlines_in_values=True))
    return {field.name: str(field.type) for field in table.schema}, table.to_pylist()


files = []
for types, rows in map(read, sys.argv[1:]):
    columns = {name: [None if row[name] is None else str(row[name]) for row in rows] for name in types}
    files.append({"types": types, "columns": columns})
json.dump(files, sys.stdout)
