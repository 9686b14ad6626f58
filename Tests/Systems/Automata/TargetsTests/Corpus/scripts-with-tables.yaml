# Tables, metatables, closures, sorting: the order is identical on all targets.
config: {name: scripts-with-tables}
automata:
  states:
    a:
      on_enter: |
        queue = setmetatable({}, {__index = {push = table.insert, pop = function(q) return table.remove(q, 1) end}})
        total = {}
      code: |
        tick = (tick or 0) + 1
        queue:push(tick * 7919 % 13)
        queue:push("k" .. tick % 4)
        local first = queue:pop()
        total[first] = (total[first] or 0) + tick
        local keys = {}
        for k, v in pairs(total) do keys[#keys + 1] = tostring(k) .. "=" .. v end
        table.sort(queue, function(x, y) return tostring(x) > tostring(y) end)
        print(#queue, table.concat(keys, " "))
  transitions:
    end: {from: a, to: a, condition: 'false'}
